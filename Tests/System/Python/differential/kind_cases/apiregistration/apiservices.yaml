apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata:
  name: v1.local{case}.example.com
spec: {group: "local{case}.example.com", version: v1, groupPriorityMinimum: 100, versionPriority: 10}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata:
  name: v1.remote{case}.example.com
spec:
  group: remote{case}.example.com
  version: v1
  groupPriorityMinimum: 100
  versionPriority: 10
  insecureSkipTLSVerify: true
  service: {namespace: none, name: none}
