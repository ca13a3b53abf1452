apiVersion: apps/v1
kind: Deployment
spec:
  replicas: 2
  selector:
    matchLabels: {app: a}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  minReadySeconds: 5
  progressDeadlineSeconds: 100
  template:
    metadata:
      labels: {app: a, tier: b}
    spec:
      containers: [{name: a, image: a}]
status:
  observedGeneration: 1
  replicas: 3
  updatedReplicas: 2
  readyReplicas: 2
  availableReplicas: 1
  unavailableReplicas: 1
  terminatingReplicas: 1
  collisionCount: 1
  conditions:
    - {type: Available, status: "True", reason: A, message: a, lastTransitionTime: "2001-02-03T04:05:06Z"}
---
apiVersion: apps/v1
kind: Deployment
spec:
  selector:
    matchExpressions:
      - {key: tier, operator: In, values: [b, c]}
      - {key: app, operator: Exists}
  strategy: {type: Recreate}
  paused: true
  template:
    metadata:
      labels: {app: a, tier: b}
    spec:
      containers: [{name: a, image: a}]
---
apiVersion: apps/v1
kind: ReplicaSet
spec:
  replicas: 2
  selector:
    matchLabels: {app: a}
  template:
    metadata:
      labels: {app: a, tier: b}
    spec:
      containers: [{name: a, image: a}]
status:
  replicas: 3
  fullyLabeledReplicas: 3
  readyReplicas: 2
  availableReplicas: 1
  conditions:
    - {type: Available, status: "True", reason: A, message: a, lastTransitionTime: "2001-02-03T04:05:06Z"}
