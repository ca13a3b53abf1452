apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
spec: {attacher: csi.example.com, nodeName: a, source: {persistentVolumeName: a}}
status:
  attached: true
  attachmentMetadata: {a: b}
  attachError: {message: a, errorCode: 8, time: "2001-02-03T04:05:06Z"}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
spec:
  attacher: csi.example.com
  nodeName: a
  source:
    inlineVolumeSpec: {accessModes: [ReadWriteOnce], csi: {driver: csi.example.com, volumeHandle: a}}
