apiVersion: storage.k8s.io/v1
kind: StorageClass
provisioner: example.com/Disk
parameters: {type: ssd}
reclaimPolicy: Retain
mountOptions: [ro]
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
allowedTopologies:
  - matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [a, b]}]
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
driverName: csi.example.com
parameters: {iops: "500"}
