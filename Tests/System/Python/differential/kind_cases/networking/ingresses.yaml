apiVersion: networking.k8s.io/v1
kind: Ingress
spec:
  ingressClassName: a
  tls: [{hosts: [a.example.com, "*.example.com"], secretName: a}]
  rules:
    - host: a.example.com
      http:
        paths:
          - {path: /a, pathType: Prefix, backend: {service: {name: a, port: {number: 80}}}}
          - {pathType: ImplementationSpecific, backend: {resource: {apiGroup: example.com, kind: Bucket, name: a}}}
status:
  loadBalancer:
    ingress: [{ip: 192.0.2.1, ports: [{port: 80, protocol: TCP}]}, {hostname: lb.example.com}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  annotations: {kubernetes.io/ingress.class: a}
spec:
  defaultBackend: {service: {name: a, port: {name: http}}}
