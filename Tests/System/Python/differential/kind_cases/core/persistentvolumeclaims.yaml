apiVersion: v1
kind: PersistentVolumeClaim
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 2Gi}, limits: {storage: 30Gi}}
  storageClassName: fast
  volumeAttributesClassName: gold
  selector: {matchLabels: {app: a}}
  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: a}
status:
  phase: Bound
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  allocatedResources: {storage: 2Gi}
  allocatedResourceStatuses: {storage: NodeResizePending}
  currentVolumeAttributesClassName: gold
  conditions: [{type: Resizing, status: "True"}]
---
apiVersion: v1
kind: PersistentVolumeClaim
spec:
  accessModes: [ReadWriteOncePod]
  resources: {requests: {storage: 20Gi}}
  volumeMode: Block
  volumeName: a
  dataSourceRef: {apiGroup: example.com, kind: Seed, name: a}
status: {phase: Bound, capacity: {storage: 20Gi}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations: {volume.beta.kubernetes.io/storage-class: fast}
spec:
  accessModes: [ReadOnlyMany, ReadWriteMany]
  resources: {requests: {storage: 1Gi}}
