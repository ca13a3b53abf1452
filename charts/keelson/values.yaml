# Number of members: 1, 3 or 5. The README says how to change it later.
replicaCount: 1

cluster:
  # Empty: the release bootstraps one cluster, when it is installed. "new": this upgrade permits another one, if all volumes are
  # empty. "existing": pods can only join. Without persistence.enabled, every pod starts a new store.
  state: ""
  # Secret of the type kubernetes.io/tls with a client certificate, and the server's CA in ca.crt. New members use
  # it to read the member list. Required with several members and tls.clientCertAuth.
  clientSecretName: ""

# Traffic between members.
peer:
  # Opens the peer port even if there is only one member, so that others can join it.
  listen: false
  tls:
    # Without "enabled", the chart generates a CA and a certificate, and members require it from each other. false: plain text,
    # without authentication. null: true for a new release; an upgrade keeps what the release has.
    generate: null
    # Use your own certificate, or "auto".
    enabled: false
    # Members generate self-signed certificates. The traffic is encrypted, but members do not authenticate each other.
    auto: false
    # Secret with the members' certificate (server auth, client auth) and its CA. Any certificate from this CA allows
    # connecting as a member.
    secretName: ""
    certKey: tls.crt
    keyKey: tls.key
    caKey: ca.crt

image:
  # A published chart names the published image. From a checkout, load a release's archive, or build deploy/Dockerfile.
  repository: keelson
  # Empty: the chart's appVersion.
  tag: ""
  # For example sha256:…. It is used instead of the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

nameOverride: ""
fullnameOverride: ""
# Labels for every object.
commonLabels: {}
# DNS domain of the Kubernetes cluster, for the members' addresses.
clusterDomain: cluster.local
# Address on which all ports listen. 0.0.0.0 includes IPv6.
listenAddress: 0.0.0.0

config:
  # Quota for all keys and values, with old versions unless compaction is adaptive. 0: 2 GiB.
  quotaBackendBytes: 2147483648
  # periodic, revision or adaptive. Behind a kube-apiserver, use adaptive, and give it --etcd-compaction-interval=0.
  autoCompactionMode: periodic
  # History to keep; "0" keeps everything. Empty: members with the Kubernetes API compact by themselves, and others only if adaptive.
  autoCompactionRetention: ""
  # Number of log entries that are applied before old entries are deleted.
  snapshotCount: 10000
  maxRequestBytes: 1572864
  logLevel: info
  logFormat: json
# The Kubernetes API of the members, for kubectl, Helm and every client library.
kube:
  # Disable it if a kube-apiserver uses the store and you do not need this API.
  enabled: true
  # Port of the service; the member itself listens on 6443.
  port: 6443
  # A fixed port for the types NodePort and LoadBalancer: in kube.service.type, or in service.type with service.includeKube.
  nodePort: null
  # The Service RELEASE-kube, which has only this API.
  service:
    type: ClusterIP
    annotations: {}
    labels: {}
    loadBalancerSourceRanges: []
  # Extra subject alternative names (SANs) for the serving certificate, for clients outside of Kubernetes.
  certSANs: []
  # Which controllers run, as in kube-controller-manager: "*", "*,-garbagecollector", "namespace".
  controllers: "*"
  # Serve logs, exec, proxies and aggregated APIs. Users who write addresses can then reach this cluster's network.
  proxying: false
  # OpenID Connect issuers: the list "jwt" of an AuthenticationConfiguration. Members reload it when it changes.
  oidcIssuers: []
  # Encryption at rest of Secrets and of the cluster's own keys. Keep a copy of the key, outside the backups of the store.
  encryption:
    # Generates a key, in the Secret RELEASE-encryption.
    enabled: false
    # Your own Secret instead, with an EncryptionConfiguration in its entry "config.yaml". It needs no "enabled".
    existingSecret: ""

# Objects to keep in Keelson's Kubernetes API. Each entry is an object, or YAML text. A change restarts no pod.
manifests: []
# Deletes the objects that have left "manifests". An empty list deletes nothing.
pruneManifests: false
# Removes the fields that kubectl and similar tools have added to these objects.
removeManifestDrift: false

# Set target to turn backups on.
backup:
  # The leader archives full backups and all changes here: s3://BUCKET/PREFIX, with options such as ?endpoint=URL&region=NAME&sse=AES256.
  target: ""
  # Secret with environment variables such as AWS_ACCESS_KEY_ID. Not needed with a web identity or a role of the pod or node.
  credentialsSecret: ""
  # Secret with the encryption keys in its entry "keys". Keep a copy outside the cluster.
  keySecret: ""
  # Cron schedule for full backups to the target, instead of the interval, and its time zone.
  schedule: ""
  timeZone: ""
  # Older full backups to keep in the target, such as daily=7,weekly=4.
  thinning: ""
  interval: 6h
  # How many backups to keep, or for how long, such as 336h. "0" keeps all.
  retention: "28"
  # Only without object storage: each member regularly saves a snapshot file. This lacks the changes since the last file, and is not
  # encrypted. A target does not need this value.
  enabled: false
  # Volume claim for the snapshot files. Empty: the directory "backups" in the member's own volume. Then a lost volume also loses
  # the snapshots.
  existingClaim: ""
# Members that bootstrap a new cluster (see cluster.state) restore it from a backup target, or from a snapshot.
restore:
  # It is read with backup.credentialsSecret and backup.keySecret.
  target: ""
  # The state to restore from the target. The default is the newest.
  toRevision: ""
  toTime: ""
  # Needed if the target has several timelines.
  timeline: ""
  # Path of the snapshot in the claim below, or an absolute path in one of extraVolumeMounts.
  file: ""
  # All members mount this claim.
  existingClaim: ""
# Extra flags of keelson, such as --warning-unary-request-duration=1s.
extraArgs: []
extraEnv: []
extraEnvFrom: []

# The etcd API.
tls:
  # Without "enabled", the chart generates a CA and certificates, and clients need the one in the Secret RELEASE-etcd-client.
  # false: plain text, without authentication. null: true for a new release; an upgrade keeps what the release has.
  generate: null
  # Use your own certificates.
  enabled: false
  # Secret of the type kubernetes.io/tls. Required with TLS. The notes after the installation list the names that the
  # certificate must have.
  serverSecretName: ""
  certKey: tls.crt
  keyKey: tls.key
  # Clients need a certificate from the CA below.
  clientCertAuth: true
  # The CA for client certificates. Without a secretName, it is read from the server's Secret.
  clientCA:
    secretName: ""
    key: ca.crt
  # TLS1.2 or TLS1.3.
  minVersion: TLS1.2

persistence:
  # Without persistence, the data is in an emptyDir, and is lost with the pod.
  enabled: true
  # An existing claim, instead of one that the chart creates.
  existingClaim: ""
  # Empty: the cluster's default class; "-": none.
  storageClass: ""
  accessModes: [ReadWriteOnce]
  size: 10Gi
  annotations: {}
  labels: {}
  selector: {}
  # What happens to the claim when the release is uninstalled: Retain or Delete.
  whenDeleted: Retain
  # For the emptyDir: its size limit and medium.
  emptyDir:
    sizeLimit: ""
    medium: ""

# The Service of the etcd API. Its IP families apply to all Services.
service:
  type: ClusterIP
  port: 2379
  # It also has the port of the Kubernetes API. null: false for a new release; an upgrade keeps what the release has.
  includeKube: null
  # A fixed port for the types NodePort and LoadBalancer.
  nodePort: null
  annotations: {}
  labels: {}
  ipFamilyPolicy: ""
  ipFamilies: []
  loadBalancerSourceRanges: []

# /metrics and the probes have their own port with plain HTTP, so that they work even if clients need certificates.
metrics:
  port: 2381
  # prometheus.io/… annotations on the pod.
  annotations: true
  # For the Prometheus operator.
  serviceMonitor:
    enabled: false
    namespace: ""
    labels: {}
    interval: 30s
    scrapeTimeout: ""
    relabelings: []
    metricRelabelings: []
  # The alerts of files/keelson.rules.yaml, for the Prometheus operator.
  prometheusRule:
    enabled: false
    namespace: ""
    labels: {}
  # The dashboard of files/keelson.dashboard.json as a ConfigMap that Grafana's sidecar picks up.
  dashboard:
    enabled: false
    namespace: ""
    labels:
      grafana_dashboard: "1"

# A start with much data takes time. It can take periodSeconds × failureThreshold.
startupProbe:
  periodSeconds: 5
  timeoutSeconds: 5
  failureThreshold: 60
livenessProbe:
  periodSeconds: 10
  timeoutSeconds: 15
  failureThreshold: 8
readinessProbe:
  periodSeconds: 5
  timeoutSeconds: 15
  failureThreshold: 3

# There are no limits by default, because a store that is throttled or killed stops its clients too. If you set limits, the
# members adapt their number of threads and their use of memory.
resources:
  requests:
    cpu: 250m
    memory: 512Mi

serviceAccount:
  create: true
  # Empty: the release's name, or "default" if none is created.
  name: ""
  annotations: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

networkPolicy:
  enabled: false
  # Who may reach the client port, as a list of NetworkPolicyPeer.
  clients:
    - podSelector: {}
  # Who may reach the Kubernetes API.
  kube:
    - podSelector: {}
  # Who may reach the metrics port.
  metrics:
    - namespaceSelector: {}
  # What members may connect to besides each other and DNS, as a list of NetworkPolicyEgressRule. Webhooks and OpenID Connect
  # need rules here; the README has an example.
  egress: []

# Empty values: with several members, one can be evicted at a time. With a single member there is no budget, because it would
# block every drain of the node.
podDisruptionBudget:
  enabled: null
  maxUnavailable: null

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
# Whether members run on different nodes: preferred, required or none. If you set affinity.podAntiAffinity, that is used
# instead.
podAntiAffinity: preferred
# A constraint without a labelSelector applies to the members.
topologySpreadConstraints: []
priorityClassName: ""
# How long a stopping member keeps serving, while Services and load balancers drop it. At most half of the grace period applies.
shutdownDelaySeconds: 5
# Time for that delay, to close open calls and to flush all data to disk.
terminationGracePeriodSeconds: 60
# Containers that run before the member.
initContainers: []
extraContainers: []
extraVolumes: []
extraVolumeMounts: []

# `helm test` checks every member and both Services. If clients need a certificate, the etcd Service needs a Secret of the type
# kubernetes.io/tls with one, and with the server's CA in ca.crt.
test:
  enabled: true
  clientSecretName: ""
