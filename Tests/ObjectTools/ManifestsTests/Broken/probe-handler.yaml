apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  containers:
  - name: web
    image: nginx
    livenessProbe:
      tcpSocket: {port: 80}
      exec: {command: ["true"]}
