apiVersion: networking.k8s.io/v1
kind: IngressClass
spec:
  controller: example.com/ingress
  parameters: {apiGroup: example.com, kind: Settings, name: a, scope: Namespace, namespace: b}
