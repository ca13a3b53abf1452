apiVersion: v1
kind: ReplicationController
spec:
  template:
    metadata:
      labels: {app: a, tier: b}
    spec:
      containers: [{name: a, image: a}]
status: {replicas: 3, fullyLabeledReplicas: 3, readyReplicas: 2, availableReplicas: 1}
---
apiVersion: v1
kind: ReplicationController
metadata:
  labels: {app: b}
spec:
  replicas: 2
  selector: {app: a}
  template:
    metadata:
      labels: {app: a, tier: b}
    spec:
      containers: [{name: a, image: a}]
