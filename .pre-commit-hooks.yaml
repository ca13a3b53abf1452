- id: keelson-validate
  name: Validate Kubernetes manifests
  description: Runs `keelsonctl validate`, which must be in PATH.
  entry: keelsonctl validate
  language: system
  files: \.ya?ml$
  exclude: (^|/)(\.|kustomization\.ya?ml$)
  # CRDs and policies apply to the other files of the same run.
  require_serial: true
