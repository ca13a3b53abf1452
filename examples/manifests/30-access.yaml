# The storefront reads its settings, and nothing else.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: storefront
  namespace: shop
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: read-settings
  namespace: shop
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [storefront]
    verbs: [get, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: storefront-reads-settings
  namespace: shop
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: read-settings
subjects:
  - kind: ServiceAccount
    name: storefront
    namespace: shop
---
# Users who may view the cluster may read coupons; people in marketing may change them, in every namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: coupons-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
  - apiGroups: [shop.example.com]
    resources: [coupons]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: coupons-edit
rules:
  - apiGroups: [shop.example.com]
    resources: [coupons]
    verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: marketing-edits-coupons
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: coupons-edit
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: marketing
