apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: a}
spec:
  minReplicas: 5
  maxReplicas: 3
  scaleTargetRef: {kind: Deployment, name: web}
