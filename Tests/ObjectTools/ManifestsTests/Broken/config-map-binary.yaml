apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
binaryData:
  a: "***"
