apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
spec: {cidrs: [10.200.0.0/24]}
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
spec: {cidrs: [10.201.0.0/24, "2001:db8::/112"]}
