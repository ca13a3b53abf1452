# Three members, certificates everywhere, each on a node of its own.
replicaCount: 3
cluster:
  clientSecretName: keelson-control
tls:
  enabled: true
  serverSecretName: keelson-server
peer:
  tls:
    enabled: true
    secretName: keelson-peers
podAntiAffinity: required
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: DoNotSchedule
networkPolicy:
  enabled: true
backup:
  target: file:///backups
  keySecret: backup-key
  existingClaim: shared-backups
test:
  clientSecretName: keelson-control
