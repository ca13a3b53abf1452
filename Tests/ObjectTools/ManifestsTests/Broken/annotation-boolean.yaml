apiVersion: v1
kind: ConfigMap
metadata:
  name: a
  annotations:
    on: "x"
    n: true
