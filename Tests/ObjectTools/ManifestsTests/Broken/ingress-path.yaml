apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: a}
spec:
  rules:
  - http:
      paths:
      - path: shop
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
