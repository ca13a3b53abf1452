apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: a}
spec:
  minAvailable: 1
  maxUnavailable: 1
  selector: {matchLabels: {a: b}}
