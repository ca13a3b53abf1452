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
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            required: [percent]
            properties:
              percent: {type: integer, minimum: 1, maximum: 99}
              mode: {type: string, enum: [once, many]}
              note: {type: string, maxLength: 5}
              tags:
                type: array
                maxItems: 2
                items: {type: string}
              stages:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [name]
                items:
                  type: object
                  required: [name]
                  properties:
                    {name: {type: string}, count: {type: integer}}
---
apiVersion: example.com/v1
kind: Coupon
metadata: {name: ten}
spec: {percent: 1, mode: never}
