# Mutual TLS, with the client CA in a separate Secret.
image:
  repository: registry.example.com/keelson
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
tls:
  enabled: true
  serverSecretName: keelson-server
  clientCA:
    secretName: keelson-clients
  minVersion: TLS1.3
test:
  clientSecretName: keelson-test-client
