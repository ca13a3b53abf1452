apiVersion: v1
kind: Secret
metadata: {name: a}
data:
  p: secret!
