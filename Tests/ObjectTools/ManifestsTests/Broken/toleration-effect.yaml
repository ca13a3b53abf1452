apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  tolerations:
  - {key: a, effect: noSchedule}
  containers:
  - {name: web, image: nginx}
