# A server's certificate alone; clients need none.
tls:
  enabled: true
  serverSecretName: keelson-server
  clientCertAuth: false
allowUnauthenticatedEtcd: true
