# The namespace of a small web shop. Its objects are here, except those that have no namespace, such as nodes.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels:
    team: storefront
    # Without this, a user who may create pods here could take over a node.
    pod-security.kubernetes.io/enforce: baseline
---
apiVersion: v1
kind: ResourceQuota
metadata:
  name: shop
  namespace: shop
spec:
  hard:
    requests.cpu: "8"
    requests.memory: 16Gi
    persistentvolumeclaims: "10"
---
apiVersion: v1
kind: LimitRange
metadata:
  name: containers
  namespace: shop
spec:
  limits:
    - type: Container
      defaultRequest:
        cpu: 50m
        memory: 64Mi
      default:
        memory: 256Mi
