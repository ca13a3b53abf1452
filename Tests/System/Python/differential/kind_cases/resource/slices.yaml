apiVersion: resource.k8s.io/v1
kind: ResourceSlice
spec:
  driver: example.com
  pool: {name: a, generation: 1, resourceSliceCount: 1}
  nodeName: a
  devices:
    - name: a
      attributes: {a: {int: 1}, b: {string: a}, example.com/c: {version: 1.2.3-rc.1+a}}
      taints: [{key: a, value: b, effect: NoSchedule, timeAdded: "2001-02-03T04:05:06Z"}]
    - name: b
      allowMultipleAllocations: true
      capacity:
        a: {value: 4Gi, requestPolicy: {default: 1Gi, validRange: {min: 1Gi, max: 3Gi, step: 1Gi}}}
        b: {value: "4", requestPolicy: {default: "1", validValues: ["1", "2"]}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
spec:
  driver: example.com
  pool: {name: a/b, generation: 0, resourceSliceCount: 2}
  perDeviceNodeSelection: true
  devices:
    - {name: a, allNodes: true, bindsToNode: true, bindingConditions: [A], bindingFailureConditions: [B]}
    - name: b
      nodeSelector:
        nodeSelectorTerms:
          - matchExpressions: [{key: a, operator: Exists}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
spec:
  driver: example.com
  pool: {name: a, generation: 1, resourceSliceCount: 2}
  allNodes: true
  sharedCounters: [{name: a, counters: {a: {value: "4"}}}]
