apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: coupons.example.com
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Coupon, plural: coupons, singular: coupon}
  versions:
  - name: v1
    served: true
    storage: true
