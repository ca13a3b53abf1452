apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: offers.shop.example
spec:
  group: shop.example
  names: {kind: Offer, plural: offers, singular: offer}
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              percent: {type: integer, minimum: 1, maximum: 99}
