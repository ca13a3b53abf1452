@_exported public import KindRules

/// The kinds that describe the cluster, and that extend and protect its API.
package enum ClusterStrategies {
  package static let all: [any ResourceStrategy] = [
    CustomResourceDefinitionStrategy(), APIServiceStrategy(), StorageVersionStrategy(),
    AdmissionPolicyBindingStrategy(), MutatingAdmissionPolicyStrategy(),
    ValidatingAdmissionPolicyStrategy(), WebhookConfigurationStrategy(),
    CertificateSigningRequestStrategy(), ClusterTrustBundleStrategy(), LeaseStrategy(),
    LeaseCandidateStrategy(), EventStrategy(), LimitRangeStrategy(), NamespaceStrategy(),
    NodeStrategy(), ResourceQuotaStrategy(), ServiceAccountStrategy(), FlowSchemaStrategy(),
    PriorityLevelConfigurationStrategy(), RoleStrategy(), RoleBindingStrategy(),
    PriorityClassStrategy(),
  ]
}
