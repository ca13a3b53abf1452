apiVersion: v1
kind: Namespace
metadata:
  labels: {pod-security.kubernetes.io/enforce: baseline, pod-security.kubernetes.io/enforce-version: v1.30}
status:
  phase: Active
  conditions: [{type: NamespaceContentRemaining, status: "False", reason: ContentRemoved}]
---
apiVersion: v1
kind: Namespace
spec: {finalizers: [example.com/a]}
