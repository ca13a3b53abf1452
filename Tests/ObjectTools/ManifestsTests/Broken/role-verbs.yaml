apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: a}
rules:
- apiGroups: [""]
  resources: [pods]
