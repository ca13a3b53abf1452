apiVersion: v1
kind: ConfigMap
metadata:
  name: a
  labels:
    a/b/c: x
