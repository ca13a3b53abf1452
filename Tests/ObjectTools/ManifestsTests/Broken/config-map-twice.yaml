apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data: {a: x}
binaryData: {a: eA==}
