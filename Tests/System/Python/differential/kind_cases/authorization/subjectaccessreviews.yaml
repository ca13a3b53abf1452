apiVersion: authorization.k8s.io/v1
kind: SubjectAccessReview
spec:
  user: a
  groups: [b]
  resourceAttributes:
    verb: list
    group: apps
    resource: deployments
    namespace: default
    labelSelector: {requirements: [{key: a, operator: In, values: [b]}]}
    fieldSelector: {rawSelector: a=b}
---
apiVersion: authorization.k8s.io/v1
kind: SubjectAccessReview
spec:
  groups: ["system:authenticated"]
  nonResourceAttributes: {verb: get, path: /healthz}
