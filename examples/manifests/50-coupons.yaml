# A custom resource. The coupons may come before their CRD.
apiVersion: shop.example.com/v1
kind: Coupon
metadata:
  name: spring
  namespace: shop
spec:
  percent: 10
  validUntil: "2027-06-01"
---
apiVersion: shop.example.com/v1
kind: Coupon
metadata:
  name: welcome
  namespace: shop
spec:
  percent: 5
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: coupons.shop.example.com
spec:
  group: shop.example.com
  scope: Namespaced
  names:
    kind: Coupon
    listKind: CouponList
    plural: coupons
    singular: coupon
    shortNames: [cpn]
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [percent]
              properties:
                percent:
                  type: integer
                  minimum: 1
                  maximum: 100
                validUntil:
                  type: string
                  format: date
      additionalPrinterColumns:
        - name: Percent
          type: integer
          jsonPath: .spec.percent
