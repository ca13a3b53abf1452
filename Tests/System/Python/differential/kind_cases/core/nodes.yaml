apiVersion: v1
kind: Node
spec:
  podCIDR: 10.2.0.0/24
  podCIDRs: [10.2.0.0/24, "2001:db8::/64"]
  providerID: example://a
  taints:
    - {key: example.com/a, value: b, effect: NoSchedule}
    - {key: a, effect: NoExecute, timeAdded: "2001-02-03T04:05:06Z"}
status:
  capacity: {cpu: "4", memory: 8Gi, pods: "110", example.com/gpu: "1"}
  allocatable: {cpu: 3500m, memory: 7Gi, pods: "110"}
  addresses: [{type: InternalIP, address: 192.0.2.1}, {type: Hostname, address: a}]
  conditions: [{type: Ready, status: "True", lastHeartbeatTime: "2001-02-03T04:05:06Z"}]
  daemonEndpoints: {kubeletEndpoint: {Port: 10250}}
  nodeInfo: {kubeletVersion: v1.36.0, swap: {capacity: 1024}}
  images: [{names: [example.com/a], sizeBytes: 100}]
---
apiVersion: v1
kind: Node
spec: {unschedulable: true}
status:
  capacity: {cpu: "1"}
