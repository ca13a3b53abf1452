apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: b
 name: c
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: third
data: {a: [b]}
