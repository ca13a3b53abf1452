apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
webhooks:
  - name: a.example.com
    admissionReviewVersions: [v1, v1beta1]
    sideEffects: None
    clientConfig: {url: "https://127.0.0.1:1/"}
    rules:
      - {apiGroups: [none.example.com], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [things, things/status]}
    namespaceSelector: {matchLabels: {a: b}}
    matchConditions: [{name: a, expression: 'request.name == "a"'}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
webhooks:
  - name: b.example.com
    admissionReviewVersions: [v1]
    sideEffects: NoneOnDryRun
    failurePolicy: Ignore
    reinvocationPolicy: IfNeeded
    timeoutSeconds: 5
    clientConfig:
      service: {namespace: none, name: none, path: /a/b}
    rules:
      - {apiGroups: [none.example.com], apiVersions: ["*"], operations: ["*"], resources: ["*", "*/scale"], scope: Namespaced}
