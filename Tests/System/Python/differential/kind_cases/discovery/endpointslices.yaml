apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  labels: {kubernetes.io/service-name: a}
addressType: IPv4
endpoints:
  - addresses: [192.0.2.1]
    conditions: {ready: true}
    hostname: a
    nodeName: a.b
    zone: a
    hints: {forZones: [{name: a}], forNodes: [{name: a}]}
    targetRef: {kind: Pod, name: a}
ports: [{name: http, port: 80, appProtocol: http}, {protocol: UDP}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
addressType: IPv6
endpoints: [{addresses: ["2001:db8::1"]}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
addressType: FQDN
endpoints: [{addresses: [a.example.com.]}]
