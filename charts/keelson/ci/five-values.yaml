# Five members, whose traffic is encrypted with self-signed certificates.
replicaCount: 5
cluster:
  state: existing
tls:
  generate: true
service:
  includeKube: false
peer:
  tls:
    enabled: true
    auto: true
podDisruptionBudget:
  maxUnavailable: 2
allowUnauthenticatedEtcd: true
