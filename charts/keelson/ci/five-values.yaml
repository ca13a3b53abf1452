# Five members, whose traffic is encrypted without anybody making certificates.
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
