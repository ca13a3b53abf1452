apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata: {name: a}
data: {tls.crt: eA==}
