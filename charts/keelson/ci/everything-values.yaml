# Every option enabled, every list filled.
image:
  repository: registry.example.com/store/keelson
  tag: 0.1.0-rc.1
  pullPolicy: Always
imagePullSecrets:
  - name: registry
nameOverride: store
fullnameOverride: cluster-store
commonLabels:
  team: platform
clusterDomain: example.internal
listenAddress: "[::]"
config:
  quotaBackendBytes: 8589934592
  autoCompactionMode: revision
  autoCompactionRetention: "1000"
  snapshotCount: 100000
  maxRequestBytes: 4194304
  logLevel: debug
  logFormat: console
kube:
  port: 16443
  nodePort: 32443
  service:
    type: LoadBalancer
    annotations:
      example.com/public: "true"
    labels:
      exposed: "yes"
    loadBalancerSourceRanges: [192.0.2.0/24]
  certSANs: [api.example.com, 192.0.2.7]
  controllers: "*,-garbagecollector"
backup:
  target: none
extraArgs:
  - --warning-unary-request-duration=1s
  - --watch-progress-notify-interval=10s
extraEnv:
  - name: KEELSON_MAX_TXN_OPS
    value: "256"
extraEnvFrom:
  - configMapRef:
      name: store-settings
      optional: true
tls:
  enabled: true
  serverSecretName: store-server
  certKey: server.pem
  keyKey: server.key
  clientCertAuth: true
  clientCA:
    secretName: store-clients
    key: clients.pem
  minVersion: TLS1.2
persistence:
  storageClass: "-"
  accessModes: [ReadWriteOncePod]
  size: 50Gi
  annotations:
    example.com/backup: nightly
  labels:
    tier: control-plane
  selector:
    matchLabels:
      disk: fast
  whenDeleted: Delete
service:
  type: LoadBalancer
  port: 12379
  nodePort: 32379
  annotations:
    example.com/internal: "true"
  labels:
    exposed: "yes"
  ipFamilyPolicy: PreferDualStack
  ipFamilies: [IPv6, IPv4]
  loadBalancerSourceRanges: [10.0.0.0/8]
metrics:
  serviceMonitor:
    enabled: true
    relabelings:
      - targetLabel: cluster
        replacement: example
    metricRelabelings:
      - sourceLabels: [__name__]
        regex: etcd_debugging_.*
        action: drop
  prometheusRule:
    enabled: true
  dashboard:
    enabled: true
resources:
  requests:
    cpu: "2"
    memory: 4Gi
  limits:
    memory: 8Gi
serviceAccount:
  name: store
  annotations:
    example.com/role: none
networkPolicy:
  enabled: true
  clients:
    - podSelector:
        matchLabels:
          component: kube-apiserver
    - ipBlock:
        cidr: 10.0.0.0/24
  kube:
    - ipBlock:
        cidr: 10.0.0.0/8
  egress:
    - to:
        - ipBlock:
            cidr: 192.0.2.10/32
      ports:
        - port: 443
          protocol: TCP
podDisruptionBudget:
  enabled: true
podAnnotations:
  example.com/owner: platform
podLabels:
  tier: control-plane
nodeSelector:
  node-role.kubernetes.io/control-plane: ""
tolerations:
  - key: node-role.kubernetes.io/control-plane
    operator: Exists
    effect: NoSchedule
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions:
            - key: disk
              operator: In
              values: [nvme]
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        app.kubernetes.io/name: store
priorityClassName: system-cluster-critical
terminationGracePeriodSeconds: 120
initContainers:
  - name: list
    image: registry.example.com/store/keelson:0.1.0-rc.1
    command: [ls, /backup]
    volumeMounts:
      - name: backup
        mountPath: /backup
        readOnly: true
extraContainers:
  - name: watcher
    image: registry.example.com/store/keelson:0.1.0-rc.1
    command: [sleep, infinity]
extraVolumes:
  - name: backup
    persistentVolumeClaim:
      claimName: store-backups
extraVolumeMounts:
  - name: backup
    mountPath: /backup
test:
  clientSecretName: store-client
manifests:
  - {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
  - |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: settings, namespace: shop}
pruneManifests: true
