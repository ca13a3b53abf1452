apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
spec:
  podSelector: {matchLabels: {app: a}}
  ingress:
    - from:
        - ipBlock: {cidr: 192.0.0.0/16, except: [192.0.2.0/24]}
        - {namespaceSelector: {}, podSelector: {matchExpressions: [{key: a, operator: Exists}]}}
      ports: [{port: 80, endPort: 90}, {port: web, protocol: UDP}]
  egress:
    - to: [{ipBlock: {cidr: "2001:db8::/32"}}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
spec: {podSelector: {}, policyTypes: [Egress]}
