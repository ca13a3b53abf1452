apiVersion: coordination.k8s.io/v1
kind: Lease
spec:
  holderIdentity: a
  leaseDurationSeconds: 15
  leaseTransitions: 0
  renewTime: "2001-02-03T04:05:06.000007Z"
