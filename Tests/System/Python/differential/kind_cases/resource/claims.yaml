apiVersion: resource.k8s.io/v1
kind: ResourceClaim
spec:
  devices:
    requests:
      - name: a
        exactly:
          deviceClassName: example.com
          selectors:
            - cel: {expression: 'device.capacity["example.com"].memory.compareTo(quantity("1Gi")) >= 0'}
          tolerations: [{key: a, value: b, effect: NoSchedule}]
          capacity: {requests: {memory: 1Gi}}
    config:
      - {requests: [a], opaque: {driver: example.com, parameters: {a: b}}}
status:
  allocation:
    devices:
      results:
        - {request: a, driver: example.com, pool: a/b, device: a, bindingConditions: [A], bindingFailureConditions: [B]}
      config:
        - {source: FromClaim, requests: [a], opaque: {driver: example.com, parameters: {a: b}}}
    nodeSelector:
      nodeSelectorTerms:
        - matchFields: [{key: metadata.name, operator: In, values: [a]}]
  reservedFor: [{resource: pods, name: a, uid: a}]
  devices:
    - driver: example.com
      pool: a/b
      device: a
      data: {a: b}
      networkData: {interfaceName: eth1, ips: [192.0.2.1/24]}
      conditions:
        - {type: Ready, status: "True", reason: A, message: a, lastTransitionTime: "2001-02-03T04:05:06Z"}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
spec:
  devices:
    requests:
      - name: a
        firstAvailable:
          - {name: b, deviceClassName: a, allocationMode: All}
          - {name: c, deviceClassName: b, count: 2}
    constraints:
      - {requests: [a/b], matchAttribute: example.com/a}
      - {distinctAttribute: example.com/b}
status:
  allocation:
    devices:
      results:
        - {request: a/b, driver: example.com, pool: a, device: b, shareID: 0b7e1c52-6f4e-4d0c-9d55-3f1f0f6f7a10, consumedCapacity: {memory: 1Gi}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
spec:
  metadata:
    labels: {app: a}
  spec:
    devices:
      requests:
        - {name: a, exactly: {deviceClassName: a, count: 2}}
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
spec:
  extendedResourceName: example.com/gpu
  selectors:
    - cel: {expression: 'device.driver == "example.com"'}
    - cel: {expression: 'cel.bind(a, device.attributes["example.com"], a.version.isGreaterThan(semver("1.0.0")) && a.?b.orValue(true))'}
  config:
    - opaque: {driver: example.com, parameters: {a: b}}
