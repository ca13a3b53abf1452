apiVersion: apps/v1
kind: DaemonSet
spec:
  selector:
    matchLabels: {app: a}
  updateStrategy:
    rollingUpdate: {maxSurge: 10%, maxUnavailable: 0}
  template:
    metadata:
      labels: {app: a, tier: b}
    spec:
      containers: [{name: a, image: a}]
status: {currentNumberScheduled: 2, numberMisscheduled: 0, desiredNumberScheduled: 3, numberReady: 1, numberAvailable: 1, collisionCount: 1}
---
apiVersion: apps/v1
kind: DaemonSet
spec:
  selector:
    matchExpressions:
      - {key: tier, operator: In, values: [b, c]}
      - {key: app, operator: Exists}
  updateStrategy: {type: OnDelete}
  minReadySeconds: 5
  template:
    metadata:
      labels: {app: a, tier: b}
    spec:
      containers: [{name: a, image: a}]
