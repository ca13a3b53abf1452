apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: a}
spec:
  accessModes: [ReadWriteOne]
  resources: {requests: {storage: 1Gi}}
