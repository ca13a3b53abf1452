apiVersion: v1
kind: Endpoints
subsets:
  - addresses: [{ip: 192.0.2.2, hostname: a, nodeName: a.b, targetRef: {kind: Pod, name: a}}, {ip: 192.0.2.1}]
    notReadyAddresses: [{ip: "2001:db8::1"}]
    ports: [{name: http, port: 80, appProtocol: http}, {name: dns, port: 53, protocol: UDP}]
  - addresses: [{ip: 192.0.2.3}]
    ports: [{port: 80}]
