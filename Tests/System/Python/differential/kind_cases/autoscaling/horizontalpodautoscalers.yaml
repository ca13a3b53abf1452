apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}
  maxReplicas: 5
  targetCPUUtilizationPercentage: 50
status: {currentReplicas: 1, desiredReplicas: 2, currentCPUUtilizationPercentage: 70}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
spec:
  scaleTargetRef: {apiVersion: v1, kind: ReplicationController, name: a}
  minReplicas: 2
  maxReplicas: 5
  behavior:
    scaleUp:
      selectPolicy: Min
      tolerance: 50m
      policies: [{type: Pods, value: 2, periodSeconds: 60}]
    scaleDown: {stabilizationWindowSeconds: 300}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: a}
  maxReplicas: 5
  metrics:
    - type: Resource
      resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}
    - type: ContainerResource
      containerResource: {name: memory, container: a, target: {type: AverageValue, averageValue: 1Gi}}
    - type: Pods
      pods: {metric: {name: a}, target: {type: AverageValue, averageValue: 1k}}
    - type: Object
      object:
        describedObject: {apiVersion: v1, kind: Service, name: a}
        metric: {name: b}
        target: {type: Value, value: "2"}
    - type: External
      external:
        metric: {name: c, selector: {matchLabels: {a: b}}}
        target: {type: AverageValue, averageValue: "3"}
status:
  desiredReplicas: 2
  currentMetrics:
    - type: Resource
      resource: {name: cpu, current: {averageUtilization: 70, averageValue: 100m}}
  conditions:
    - {type: AbleToScale, status: "True", reason: A, lastTransitionTime: "2001-02-03T04:05:06Z"}
