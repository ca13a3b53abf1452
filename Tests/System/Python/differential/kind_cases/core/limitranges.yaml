apiVersion: v1
kind: LimitRange
spec:
  limits:
    - type: Container
      min: {cpu: 100m}
      max: {cpu: "2", memory: 2Gi, example.com/gpu: "1"}
      default: {cpu: "1"}
      defaultRequest: {cpu: 500m}
      maxLimitRequestRatio: {cpu: "4"}
    - {type: Pod, max: {cpu: "4"}}
---
apiVersion: v1
kind: LimitRange
spec:
  limits:
    - {type: PersistentVolumeClaim, min: {storage: 1Mi}, max: {storage: 2Gi}}
    - {type: example.com/Image, max: {storage: 1Gi}}
