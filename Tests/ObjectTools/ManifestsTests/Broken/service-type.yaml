apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector: {app: web}
  type: Nodeport
  ports:
  - port: 80
