# One member that others may join without TLS.
peer:
  listen: true
  tls:
    generate: false
networkPolicy:
  enabled: true
allowUnauthenticatedEtcd: true
