apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: keelson
spec:
  version: v@VERSION@
  shortDescription: Apply, recover and review objects in Keelson
  description: |
    Applies manifests all or nothing, rolls them back, shows the history of
    objects, recovers deleted ones, and reviews who can do what. Validation,
    export and the access review also work with a kube-apiserver.
  platforms:
    - selector:
        matchLabels:
          os: linux
          arch: @ARCHITECTURE@
      uri: @URL@
      sha256: "@SHA256@"
      bin: bin/keelsonctl
