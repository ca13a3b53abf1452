apiVersion: v1
kind: ServiceAccount
automountServiceAccountToken: false
secrets: [{name: a, namespace: b}, {name: b}]
imagePullSecrets: [{name: a}]
