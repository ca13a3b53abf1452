apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  volumes:
  - name: data
    emptyDir: {}
  containers:
  - name: web
    image: nginx
    volumeMounts:
    - {name: dta, mountPath: /data}
