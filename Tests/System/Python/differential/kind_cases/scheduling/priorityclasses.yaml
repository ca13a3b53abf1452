apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
value: 1000
preemptionPolicy: Never
description: a
