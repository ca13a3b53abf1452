apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: a}
value: 2000000000
