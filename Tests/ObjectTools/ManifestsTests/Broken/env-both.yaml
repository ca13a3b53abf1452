apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
  - name: web
    image: nginx
    env:
    - name: A
      value: "1"
      valueFrom: {fieldRef: {fieldPath: metadata.name}}
