@_exported public import KindRules

/// Workloads, with their configuration, networking and devices.
package enum WorkloadStrategies {
  package static let all: [any ResourceStrategy] = [
    ControllerRevisionStrategy(), DaemonSetStrategy(), DeploymentStrategy(), ReplicaSetStrategy(),
    StatefulSetStrategy(), HorizontalPodAutoscalerStrategy(), CronJobStrategy(), JobStrategy(),
    ConfigMapStrategy(), EndpointsStrategy(), ReplicationControllerStrategy(), SecretStrategy(),
    ServiceStrategy(), EndpointSliceStrategy(), IPAddressStrategy(), IngressStrategy(),
    IngressClassStrategy(), NetworkPolicyStrategy(), ServiceCIDRStrategy(),
    PodDisruptionBudgetStrategy(), DeviceClassStrategy(), ResourceClaimStrategy(),
    ResourceClaimTemplateStrategy(), ResourceSliceStrategy(),
  ]
}
