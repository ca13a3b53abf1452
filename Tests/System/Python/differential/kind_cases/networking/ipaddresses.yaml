apiVersion: networking.k8s.io/v1
kind: IPAddress
metadata: {name: "{address}"}
spec:
  parentRef: {group: example.com, resource: gateways, namespace: a, name: a}
