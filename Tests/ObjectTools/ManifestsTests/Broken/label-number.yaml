apiVersion: v1
kind: ConfigMap
metadata:
  name: a
  labels:
    tier: 1
