apiVersion: v1
kind: ConfigMap
metadata:
  name: a
  annotations:
    UPPER/a: x
    -b: x
