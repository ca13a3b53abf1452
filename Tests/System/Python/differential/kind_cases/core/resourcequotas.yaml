apiVersion: v1
kind: ResourceQuota
spec:
  hard: {pods: "10", requests.cpu: "1", limits.cpu: "2", count/jobs.batch: "3"}
  scopes: [NotTerminating]
  scopeSelector:
    matchExpressions: [{scopeName: PriorityClass, operator: In, values: [a]}]
status:
  hard: {pods: "10"}
  used: {pods: "1"}
---
apiVersion: v1
kind: ResourceQuota
spec:
  hard: {services: "2", requests.storage: 1Gi, requests.example.com/gpu: "1", requests.hugepages-2Mi: 4Mi}
