# Number of members: 1, 3 or 5. The README says how to change it later.
replicaCount: 1

cluster:
  # Empty: the release bootstraps one cluster, when it is installed. "new": this upgrade permits another one, if all volumes are
  # empty. "existing": pods can only join. Without persistence.enabled, every pod starts a new store.
  state: ""
  # Secret of the type kubernetes.io/tls with a client certificate, and the server's CA in ca.crt. New members use it to read the
  # member list. Required with several members, tls.enabled and tls.clientCertAuth.
  clientSecretName: ""

# Traffic between members.
peer:
  # Opens the peer port even if there is only one member, so that others can join it.
  listen: false
  tls:
    # Without peer.tls.enabled: mutual TLS between members, with a generated certificate. false: plain text, without authentication.
    # null: true for a new release; an upgrade keeps what the release has.
    generate: null
    # TLS between members, with peer.tls.secretName or peer.tls.auto. It also opens their port.
    enabled: false
    # Members generate self-signed certificates. The traffic is encrypted, but members do not authenticate each other.
    auto: false
    # Secret with the members' certificate (server auth, client auth) and its CA. Any certificate from this CA allows connecting as
    # a member.
    secretName: ""
    # The entry of the members' Secret with the certificate.
    certKey: tls.crt
    # The entry of the members' Secret with the private key.
    keyKey: tls.key
    # The entry of the members' Secret with the CA certificate.
    caKey: ca.crt

image:
  # Repository of the image. A published chart names the published image. From a checkout, load a release's archive, or build
  # deploy/Dockerfile.
  repository: keelson
  # Tag of the image. Empty: the chart's appVersion.
  tag: ""
  # Digest of the image, sha256:…. It is used instead of the tag.
  digest: ""
  # Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent
# Secrets for a private registry.
imagePullSecrets: []

# Replaces the chart's name in labels and in the names of objects.
nameOverride: ""
# Replaces the release's name in the names of objects.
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
  # periodic, revision or adaptive.
  autoCompactionMode: periodic
  # History to keep: hours, a duration, or a number of revisions. "0" keeps everything. Empty: members with the Kubernetes API
  # compact by themselves. Others do so only in the mode adaptive, or an hour after a kube-apiserver has compacted.
  autoCompactionRetention: ""
  # Number of log entries that are applied before old entries are deleted.
  snapshotCount: 10000
  # Maximum size of a request.
  maxRequestBytes: 1572864
  # debug, info, warn, error, panic or fatal.
  logLevel: info
  # json or console.
  logFormat: json
# The Kubernetes API of the members, for kubectl, Helm and every client library.
kube:
  # Serves the Kubernetes API, and runs its controllers. Disable it if a kube-apiserver uses the store and you do not need this API.
  enabled: true
  # Port of the Service. The member itself listens on 6443.
  port: 6443
  # A fixed NodePort. It needs NodePort or LoadBalancer in kube.service.type, or in service.type with service.includeKube=true.
  nodePort: null
  # The Service RELEASE-kube, which has only this API.
  service:
    # Type of the Service RELEASE-kube: ClusterIP, NodePort or LoadBalancer.
    type: ClusterIP
    # Annotations of the Service RELEASE-kube.
    annotations: {}
    # Labels of the Service RELEASE-kube.
    labels: {}
    # Client addresses that its load balancer accepts.
    loadBalancerSourceRanges: []
  # Extra subject alternative names (SANs) for the serving certificate, for clients outside of Kubernetes.
  certSANs: []
  # Which controllers run, as in kube-controller-manager: "*", "*,-garbagecollector", "namespace".
  controllers: "*"
  # Serves logs, exec, proxies and aggregated APIs. Users who write addresses can then reach this cluster's network. Allow the
  # targets in networkPolicy.egress.
  proxying: false
  # OpenID Connect issuers: the list "jwt" of an AuthenticationConfiguration. Members reload it when it changes.
  oidcIssuers: []
  # Encryption at rest of Secrets and of the cluster's own keys. Keep a copy of the key, outside the backups of the store.
  encryption:
    # Encrypts Secrets and the cluster's own keys, with a key that the chart generates in the Secret RELEASE-encryption.
    enabled: false
    # Encrypts with your own Secret, which has an EncryptionConfiguration in its entry config.yaml.
    existingSecret: ""

# Objects, or YAML texts, that the members keep applied. At most 1 MiB. A change restarts no pod.
manifests: []
# Deletes the objects that have left manifests. An empty list deletes nothing.
pruneManifests: false
# Removes the fields that people have added to the objects of manifests.
removeManifestDrift: false

# Without a target, each member keeps a week of backups in its own volume, which are lost with it.
backup:
  # Where the leader archives full backups and all changes: s3://BUCKET/PREFIX, with options such as ?endpoint=URL&region=NAME, or
  # file:///PATH with backup.existingClaim. none: no backups, not even in the members' volumes.
  target: ""
  # Secret with environment variables such as AWS_ACCESS_KEY_ID. Not needed with a web identity or a role of the pod or node.
  credentialsSecret: ""
  # Secret with the encryption keys in its entry "keys". Required with a target. Keep a copy outside the cluster.
  keySecret: ""
  # Permits a target without backup.keySecret. Its readers then get all Secrets.
  allowUnencrypted: false
  # Cron schedule for full backups to the target, instead of the interval.
  schedule: ""
  # Time zone of the schedule. Empty: UTC.
  timeZone: ""
  # Older full backups to keep in the target, such as daily=7,weekly=4.
  thinning: ""
  # Time between two full backups.
  interval: 6h
  # How many backups to keep, or for how long, such as 336h. "0" keeps all.
  retention: "28"
  # Volume claim that all members mount at the path of a file:// target.
  existingClaim: ""
# Members that bootstrap a new cluster (see cluster.state) restore it from a backup target, or from a snapshot.
restore:
  # Backup target from which a new cluster is restored, with backup.credentialsSecret and backup.keySecret.
  target: ""
  # The revision to restore from the target. Empty: the newest.
  toRevision: ""
  # The time to restore from the target, such as 2026-01-31T12:00:00Z.
  toTime: ""
  # The timeline, if the target has several.
  timeline: ""
  # Snapshot from which a new cluster is restored: a path in restore.existingClaim, or an absolute path in one of extraVolumeMounts.
  file: ""
  # Volume claim with the snapshot. All members mount it.
  existingClaim: ""
# Extra flags of keelson, such as --warning-unary-request-duration=1s. Most flags that the chart sets itself are refused.
extraArgs: []
# Extra environment variables. If the etcd API requires a login, new members join as a user with the role root: name one in the
# client certificate, or here in KEELSONCTL_USER and KEELSONCTL_PASSWORD.
extraEnv: []
# ConfigMaps and Secrets as environment variables.
extraEnvFrom: []

# With kube.enabled, permits an etcd or peer port that asks for no certificate. Unless the etcd API requires a login, every pod that
# reaches such a port can read all Secrets.
allowUnauthenticatedEtcd: false

# The etcd API.
tls:
  # Without tls.enabled: mutual TLS on the etcd port, with generated certificates. Clients need the one in the Secret
  # RELEASE-etcd-client. false: plain text, without authentication. null: true for a new release; an upgrade keeps what the release
  # has.
  generate: null
  # TLS on the etcd port, with your own certificates.
  enabled: false
  # Secret with the server's certificate and key. Required with tls.enabled. The notes after the installation list the names that
  # the certificate must have.
  serverSecretName: ""
  # The entry of the server's Secret with the certificate.
  certKey: tls.crt
  # The entry of the server's Secret with the private key.
  keyKey: tls.key
  # Clients need a certificate.
  clientCertAuth: true
  clientCA:
    # Secret with the CA for client certificates. Empty: the server's Secret.
    secretName: ""
    # The entry of that Secret with the CA certificate.
    key: ca.crt
  # Minimum TLS version: TLS1.2 or TLS1.3.
  minVersion: TLS1.2

persistence:
  # Stores the data in a volume claim. Without it, the data is lost with the pod.
  enabled: true
  # An existing claim, instead of one that the chart creates.
  existingClaim: ""
  # Storage class. Empty: the cluster's default. -: none.
  storageClass: ""
  # Access modes of the claim.
  accessModes: [ReadWriteOnce]
  # Size of the claim. It must be larger than the quota, because the log and compactions need space too.
  size: 10Gi
  # Annotations of the claim.
  annotations: {}
  # Labels of the claim.
  labels: {}
  # Selector for the volume.
  selector: {}
  # What happens to the claim when the release is uninstalled: Retain or Delete.
  whenDeleted: Retain
  emptyDir:
    # Without persistence: maximum size of the directory.
    sizeLimit: ""
    # Without persistence: Memory, or empty for the node's disk.
    medium: ""

# The Service of the etcd API. Its IP families apply to all Services.
service:
  # Type of the etcd API's Service: ClusterIP, NodePort or LoadBalancer.
  type: ClusterIP
  # Port of the Service. The member itself listens on 2379.
  port: 2379
  # This Service also has the port of the Kubernetes API, with kube.nodePort. null: false for a new release; an upgrade keeps what
  # the release has.
  includeKube: null
  # A fixed NodePort.
  nodePort: null
  # Annotations of the etcd API's Service.
  annotations: {}
  # Labels of the etcd API's Service.
  labels: {}
  # SingleStack, PreferDualStack or RequireDualStack.
  ipFamilyPolicy: ""
  # IPv4 and IPv6, in the order that you prefer.
  ipFamilies: []
  # Client addresses that the load balancer accepts.
  loadBalancerSourceRanges: []

# /metrics and the probes have their own port with plain HTTP, so that they work even if clients need certificates.
metrics:
  # Port for /metrics, /livez and /readyz, with plain HTTP.
  port: 2381
  # Adds the annotations prometheus.io/… to the pods.
  annotations: true
  serviceMonitor:
    # Creates a ServiceMonitor for the Prometheus operator.
    enabled: false
    # Its namespace. Empty: the release's.
    namespace: ""
    # Its labels. The operator may look for some of them.
    labels: {}
    # Time between scrapes.
    interval: 30s
    # Timeout of a scrape. Empty: the default of Prometheus.
    scrapeTimeout: ""
    # Relabelings for the target.
    relabelings: []
    # Relabelings for the samples.
    metricRelabelings: []
  prometheusRule:
    # Creates a PrometheusRule with the alerts from files/keelson.rules.yaml.
    enabled: false
    # Its namespace. Empty: the release's.
    namespace: ""
    # Its labels.
    labels: {}
  dashboard:
    # Creates a ConfigMap with the dashboard files/keelson.dashboard.json, for Grafana's sidecar.
    enabled: false
    # Its namespace. Empty: the release's.
    namespace: ""
    # The labels that the sidecar looks for.
    labels:
      grafana_dashboard: "1"

# The probe during a start, which can take periodSeconds × failureThreshold. A start with much data takes time.
startupProbe:
  periodSeconds: 5
  timeoutSeconds: 5
  failureThreshold: 60
# The probe of /livez, which restarts the container.
livenessProbe:
  periodSeconds: 10
  timeoutSeconds: 15
  failureThreshold: 8
# The probe of /readyz, which removes the member from the Services' endpoints. It also fails if the member's disk hangs.
readinessProbe:
  periodSeconds: 5
  timeoutSeconds: 15
  failureThreshold: 3

# There are no limits by default, because a store that is throttled or killed stops its clients too. If you set limits, the members
# adapt their number of threads and their use of memory.
resources:
  requests:
    cpu: 250m
    memory: 512Mi

serviceAccount:
  # Creates a service account.
  create: true
  # Its name. Empty: RELEASE, or default if none is created.
  name: ""
  # Its annotations.
  annotations: {}

# The pod's security context. The user and the group are those of the image.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# The security context of the member's container.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

networkPolicy:
  # Creates a NetworkPolicy. Webhooks, OpenID Connect and the backup target then need rules in networkPolicy.egress.
  enabled: false
  # Who can reach the client port. By default all pods in the namespace. helm test fails unless this includes its pods, which have
  # the label app.kubernetes.io/name: keelson-test.
  clients:
    - podSelector: {}
  # Who can reach the Kubernetes API. By default all pods in the namespace.
  kube:
    - podSelector: {}
  # Who can reach the metrics port. By default every pod.
  metrics:
    - namespaceSelector: {}
  # What members can connect to, besides each other and DNS: a list of NetworkPolicyEgressRule.
  egress: []

podDisruptionBudget:
  # Creates a PodDisruptionBudget. Empty: only if there are several members. For a single member, it would block every drain of the
  # node.
  enabled: null
  # How many pods can be evicted at the same time. Empty: one if there are several members, and none if there is only one. The chart
  # refuses numbers that leave no quorum.
  maxUnavailable: null

# Annotations for the pods.
podAnnotations: {}
# Labels for the pods.
podLabels: {}
# Labels that a node must have.
nodeSelector: {}
# Tolerations of the pods.
tolerations: []
# Affinity for the pods.
affinity: {}
# Whether members run on different nodes: preferred, required or none. If you set affinity.podAntiAffinity, that is used instead.
podAntiAffinity: preferred
# Spreads the pods, for example over zones. A constraint without a labelSelector applies to the members.
topologySpreadConstraints: []
# Priority class of the pods.
priorityClassName: ""
# How long a stopping member keeps serving, while Services and load balancers drop it. At most half of the grace period applies.
shutdownDelaySeconds: 5
# Time for that delay, to close open calls and to flush all data to disk. For up to a third of it, a member first waits until the others have a quorum without it.
terminationGracePeriodSeconds: 60
# Containers that run before the member.
initContainers: []
# Extra containers in the pod.
extraContainers: []
# Extra volumes.
extraVolumes: []
# Extra volume mounts for the member.
extraVolumeMounts: []

test:
  # helm test checks every member and both Services.
  enabled: true
  # Secret of the type kubernetes.io/tls with a client certificate for this test, and the server's CA in ca.crt. If clients need
  # your own certificates, the etcd Service is not checked without it.
  clientSecretName: ""
