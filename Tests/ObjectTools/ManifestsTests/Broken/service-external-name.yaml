apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: ExternalName}
