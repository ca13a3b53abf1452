apiVersion: v1
kind: ConfigMap
metadata:
  labels: {app: a}
  annotations: {example.com/a: b}
  ownerReferences:
    - {apiVersion: apps/v1, kind: Deployment, name: a, uid: 0b7e1c52-6f4e-4d0c-9d55-3f1f0f6f7a10, controller: true}
data: {a: b, settings.yaml: "c: d"}
---
apiVersion: v1
kind: ConfigMap
immutable: true
binaryData: {a: YQ==}
