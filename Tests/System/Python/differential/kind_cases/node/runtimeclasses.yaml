apiVersion: node.k8s.io/v1
kind: RuntimeClass
handler: runc
overhead: {podFixed: {cpu: 100m, memory: 1Mi}}
scheduling:
  nodeSelector: {a: b}
  tolerations: [{key: a, operator: Exists, effect: NoSchedule}]
