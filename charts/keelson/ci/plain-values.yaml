# No authentication on the etcd and peer ports, and both APIs in one Service.
tls:
  generate: false
peer:
  tls:
    generate: false
service:
  includeKube: true
allowUnauthenticatedEtcd: true
