apiVersion: v1
kind: Secret
data: {a: YQ==}
stringData: {b: c}
---
apiVersion: v1
kind: Secret
immutable: true
type: kubernetes.io/basic-auth
stringData: {username: a}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/dockerconfigjson
stringData: {.dockerconfigjson: '{"auths": {}}'}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/ssh-auth
data: {ssh-privatekey: YQ==}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
data: {tls.crt: YQ==, tls.key: YQ==}
---
apiVersion: v1
kind: Secret
metadata:
  annotations: {kubernetes.io/service-account.name: default}
type: kubernetes.io/service-account-token
