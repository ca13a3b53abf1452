apiVersion: apps/v1
kind: StatefulSet
spec:
  serviceName: a
  selector:
    matchLabels: {app: a}
  ordinals: {start: 1}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {partition: 1}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
  template:
    metadata:
      labels: {app: a, tier: b}
    spec:
      containers: [{name: a, image: a}]
status: {replicas: 3, readyReplicas: 2, currentReplicas: 1, updatedReplicas: 2, availableReplicas: 1, collisionCount: 1, currentRevision: a}
---
apiVersion: apps/v1
kind: StatefulSet
spec:
  selector:
    matchExpressions:
      - {key: tier, operator: In, values: [b, c]}
      - {key: app, operator: Exists}
  podManagementPolicy: Parallel
  updateStrategy: {type: OnDelete}
  template:
    metadata:
      labels: {app: a, tier: b}
    spec:
      containers: [{name: a, image: a}]
---
apiVersion: apps/v1
kind: ControllerRevision
revision: 1
data: {spec: {a: b}}
