@_exported public import KeelsonKindRules

/// The kinds of the groups without a domain: apps, autoscaling, batch and policy.
package enum WorkloadStrategies {
  package static let all: [any ResourceStrategy] = [
    ControllerRevisionStrategy(), DaemonSetStrategy(), DeploymentStrategy(), ReplicaSetStrategy(),
    StatefulSetStrategy(), HorizontalPodAutoscalerStrategy(), CronJobStrategy(), JobStrategy(),
    PodDisruptionBudgetStrategy(),
  ]
}
