apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
spec:
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints:
    resourceRules:
      - {apiGroups: [none.example.com], apiVersions: [v1], operations: [CREATE], resources: [things], resourceNames: [a]}
  matchConditions: [{name: a, expression: 'request.name == "a"'}]
  variables: [{name: a, expression: object.spec.a}]
  validations:
    - {expression: variables.a > 1, message: a, messageExpression: '"a"', reason: Forbidden}
  auditAnnotations: [{key: a, valueExpression: '"a"'}]
status:
  observedGeneration: 1
  typeChecking:
    expressionWarnings: [{fieldRef: "spec.validations[0].expression", warning: a}]
  conditions:
    - {type: Ready, status: "True", reason: A, message: a, lastTransitionTime: "2001-02-03T04:05:06Z"}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
spec:
  policyName: none
  validationActions: [Deny, Audit]
  paramRef: {name: a, namespace: default, parameterNotFoundAction: Allow}
  matchResources:
    objectSelector: {matchLabels: {a: b}}
    excludeResourceRules:
      - {apiGroups: [none.example.com], apiVersions: [v1], operations: [DELETE], resources: [things]}
