@_exported public import KeelsonKindRules

/// The kinds of all other groups, whose names end with `.k8s.io`.
package enum ClusterStrategies {
  package static let all: [any ResourceStrategy] = [
    CustomResourceDefinitionStrategy(), APIServiceStrategy(), StorageVersionStrategy(),
    AdmissionPolicyBindingStrategy(), MutatingAdmissionPolicyStrategy(),
    ValidatingAdmissionPolicyStrategy(), WebhookConfigurationStrategy(),
    CertificateSigningRequestStrategy(), ClusterTrustBundleStrategy(), LeaseStrategy(),
    LeaseCandidateStrategy(), EndpointSliceStrategy(), FlowSchemaStrategy(),
    PriorityLevelConfigurationStrategy(), IPAddressStrategy(), IngressStrategy(),
    IngressClassStrategy(), NetworkPolicyStrategy(), ServiceCIDRStrategy(), RoleStrategy(),
    RoleBindingStrategy(), DeviceClassStrategy(), ResourceClaimStrategy(),
    ResourceClaimTemplateStrategy(), ResourceSliceStrategy(), PriorityClassStrategy(),
    DeviceTaintRuleStrategy(), PodCertificateRequestStrategy(), StorageVersionMigrationStrategy(),
  ]
}
