# Secrets are encrypted at rest, with a generated key.
kube:
  encryption:
    enabled: true
