apiVersion: storage.k8s.io/v1
kind: CSIDriver
spec:
  attachRequired: false
  fsGroupPolicy: File
  volumeLifecycleModes: [Persistent, Ephemeral]
  tokenRequests: [{audience: a, expirationSeconds: 3600}, {audience: ""}]
  nodeAllocatableUpdatePeriodSeconds: 30
---
apiVersion: storage.k8s.io/v1
kind: CSINode
spec:
  drivers:
    - {name: csi.example.com, nodeID: a, topologyKeys: [example.com/zone], allocatable: {count: 3}}
---
apiVersion: storage.k8s.io/v1
kind: CSIStorageCapacity
storageClassName: fast
capacity: 1Gi
maximumVolumeSize: 1Mi
nodeTopology: {matchLabels: {example.com/zone: a}}
