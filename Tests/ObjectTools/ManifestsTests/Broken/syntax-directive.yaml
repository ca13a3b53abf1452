%YAML 2.0
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
