apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: things{case}.example.com
spec:
  group: example.com
  scope: Namespaced
  names: {plural: "things{case}", kind: "Thing{case}"}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: things{case}.example.com
spec:
  group: example.com
  scope: Cluster
  names: {plural: "things{case}", kind: "Thing{case}", categories: [a]}
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}
      additionalPrinterColumns: [{name: A, type: string, jsonPath: .spec.a}]
      selectableFields: [{jsonPath: .spec.a}]
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                a: {type: string, maxLength: 10}
                replicas: {type: integer, default: 1}
              x-kubernetes-validations: [{rule: self.replicas >= 0}]
