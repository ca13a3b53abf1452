apiVersion: policy/v1
kind: PodDisruptionBudget
spec:
  minAvailable: 50%
  selector: {matchLabels: {app: a}}
  unhealthyPodEvictionPolicy: AlwaysAllow
status:
  disruptionsAllowed: 1
  currentHealthy: 2
  desiredHealthy: 1
  expectedPods: 2
  disruptedPods: {a: "2001-02-03T04:05:06Z"}
  conditions:
    - {type: DisruptionAllowed, status: "True", reason: SufficientPods, message: a, lastTransitionTime: "2001-02-03T04:05:06Z"}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
spec: {maxUnavailable: 1, selector: {}}
