- id: keelson-validate
  name: Validate Kubernetes manifests
  description: Runs `keelsonctl validate`, which must be in PATH.
  entry: keelsonctl validate
  language: system
  files: \.ya?ml$
  exclude: (^|/)\.
  # Each run reads the whole repository.
  require_serial: true
