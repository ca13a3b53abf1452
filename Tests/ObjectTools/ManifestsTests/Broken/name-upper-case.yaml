apiVersion: v1
kind: ConfigMap
metadata:
  name: Web_1
