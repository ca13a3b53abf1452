apiVersion: v1
kind: Event
involvedObject: {kind: Pod, name: a, namespace: default}
reason: Started
message: a
type: Normal
count: 2
source: {component: kubelet, host: a}
firstTimestamp: "2001-02-03T04:05:06Z"
lastTimestamp: "2001-02-03T04:05:07Z"
---
apiVersion: v1
kind: Event
involvedObject: {kind: Node, name: a}
eventTime: "2001-02-03T04:05:06.000007Z"
reportingComponent: example.com/a
reportingInstance: a
action: Start
reason: Started
---
apiVersion: events.k8s.io/v1
kind: Event
regarding: {kind: Pod, name: a, namespace: default}
related: {kind: Node, name: a}
eventTime: "2001-02-03T04:05:06.000007Z"
series: {count: 2, lastObservedTime: "2001-02-03T04:05:07.000007Z"}
reportingController: example.com/a
reportingInstance: a
action: Start
reason: Started
note: a
type: Warning
