# kubeadm, k3s or rke2. It selects one of the presets at the end of this file.
distribution: kubeadm

backup:
  # Required: s3://BUCKET/PREFIX, with options such as ?endpoint=URL&region=NAME.
  target: ""
  # Secret with environment variables such as AWS_ACCESS_KEY_ID. Not needed with a web identity or a role of the node.
  credentialsSecret: ""
  # Secret with the encryption keys in its entry "keys". Required. Keep a copy outside the cluster.
  keySecret: ""
  # Permits a target without backup.keySecret. Its readers then get all Secrets.
  allowUnencrypted: false

source:
  # $(HOST_IP) is the address of the pod's node. For IPv6, write https://[$(HOST_IP)]:2379.
  endpoints: https://$(HOST_IP):2379
  # Replaces fields of the preset's "certificates".
  certificates: {}

# The node that runs the mirror. Empty: Helm picks one with etcd, and keeps to it while it exists. A mirror that moves to
# another node starts a new copy, and with it a new timeline.
node: ""
# The copy's directory on that node. It stays when the release is uninstalled.
dataDirectory: /var/lib/keelson-mirror-pod

image:
  # A published chart names the published image. From a checkout, load a release's archive, or build deploy/Dockerfile.
  repository: keelson
  # Empty: the chart's appVersion.
  tag: ""
  # For example sha256:…. It is used instead of the tag.
  digest: ""
  # Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent
# Secrets for a private registry.
imagePullSecrets: []

monitoring:
  # Creates a PodMonitor and a PrometheusRule. null: if the cluster has the Prometheus operator's CRDs.
  enabled: null
  # Labels by which your Prometheus selects them, such as release: kube-prometheus-stack.
  labels: {}

# More flags of `keelson mirror`, such as --backup-retention=336h.
extraArgs: []
# Extra environment variables.
extraEnv: []
# Extra volumes.
extraVolumes: []
# Extra volume mounts for the mirror.
extraVolumeMounts: []
# The copy needs about as much memory as etcd's live data.
resources:
  requests: {cpu: 100m, memory: 256Mi}
# Priority class of the pod.
priorityClassName: ""
# For the role of a web identity.
serviceAccountAnnotations: {}
# Where SELinux is enforced, reading the node's files needs seLinuxOptions: {type: spc_t}.
podSecurityContext: {}
# Tolerations of the pod. By default it may run on the control plane's nodes.
tolerations:
  - {key: node-role.kubernetes.io/control-plane, operator: Exists}
  - {key: node-role.kubernetes.io/etcd, operator: Exists}
  - {key: CriticalAddonsOnly, operator: Exists}

# For each distribution: the label of the nodes that run etcd, and the client certificate on them.
presets:
  kubeadm:
    nodeLabel: node-role.kubernetes.io/control-plane
    certificates: {directory: /etc/kubernetes/pki/etcd, ca: ca.crt, cert: healthcheck-client.crt, key: healthcheck-client.key}
  k3s:
    nodeLabel: node-role.kubernetes.io/etcd
    certificates: {directory: /var/lib/rancher/k3s/server/tls/etcd, ca: server-ca.crt, cert: client.crt, key: client.key}
  rke2:
    nodeLabel: node-role.kubernetes.io/etcd
    certificates: {directory: /var/lib/rancher/rke2/server/tls/etcd, ca: server-ca.crt, cert: client.crt, key: client.key}
