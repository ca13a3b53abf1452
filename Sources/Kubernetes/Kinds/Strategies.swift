public import APIMachinery
internal import Documents
internal import Primitives

enum Strategies {
  static let all: [any ResourceStrategy] = [
    CustomResourceDefinitionStrategy(),
    APIServiceStrategy(),
    StorageVersionStrategy(),
    AdmissionPolicyBindingStrategy(), MutatingAdmissionPolicyStrategy(),
    ValidatingAdmissionPolicyStrategy(), WebhookConfigurationStrategy(),
    ControllerRevisionStrategy(), DaemonSetStrategy(), DeploymentStrategy(), ReplicaSetStrategy(),
    StatefulSetStrategy(),
    HorizontalPodAutoscalerStrategy(),
    CronJobStrategy(), JobStrategy(),
    CertificateSigningRequestStrategy(), ClusterTrustBundleStrategy(),
    LeaseStrategy(), LeaseCandidateStrategy(),
    ConfigMapStrategy(), EndpointsStrategy(), EventStrategy(), LimitRangeStrategy(),
    NamespaceStrategy(), NodeStrategy(), PersistentVolumeStrategy(),
    PersistentVolumeClaimStrategy(), PodStrategy(), PodTemplateStrategy(),
    ReplicationControllerStrategy(), ResourceQuotaStrategy(), SecretStrategy(), ServiceStrategy(),
    ServiceAccountStrategy(),
    EndpointSliceStrategy(),
    FlowSchemaStrategy(), PriorityLevelConfigurationStrategy(),
    IPAddressStrategy(), IngressStrategy(), IngressClassStrategy(), NetworkPolicyStrategy(),
    ServiceCIDRStrategy(),
    RuntimeClassStrategy(),
    PodDisruptionBudgetStrategy(),
    RoleStrategy(), RoleBindingStrategy(),
    DeviceClassStrategy(), ResourceClaimStrategy(), ResourceClaimTemplateStrategy(),
    ResourceSliceStrategy(),
    PriorityClassStrategy(),
    CSIDriverStrategy(), CSINodeStrategy(), CSIStorageCapacityStrategy(), StorageClassStrategy(),
    VolumeAttachmentStrategy(), VolumeAttributesClassStrategy(),
    DefaultStrategy(),
  ]

  /// The strategy of each built-in kind, by `ResourceType.builtInIndex`.
  fileprivate static let byIndex: [any ResourceStrategy] = ResourceType.builtInKinds.map { kind in
    all.first { $0.kinds.contains(kind) } ?? DefaultStrategy()
  }

  /// The strategy of each schema type, by `SchemaType.builtInIndex`.
  fileprivate static let bySchemaIndex = KubernetesSchema.shared.types.map { type in
    type.kind.flatMap {
      ResourceTable.kubernetes.type(apiVersion: $0.apiVersion, kind: $0.kind)?.strategy
    }
  }
}

extension SchemaType {
  /// The strategy of the built-in resource whose objects have this type.
  public var strategy: (any ResourceStrategy)? {
    builtInIndex.flatMap { Strategies.bySchemaIndex[$0] }
  }
}

extension ResourceType {
  /// The behaviour that is specific to this kind. Cost: O(1).
  public var strategy: any ResourceStrategy {
    builtInIndex.map { Strategies.byIndex[$0] } ?? CustomResourceStrategy()
  }
}

/// The strategy for kinds without specific behaviour. It also holds the rules of the `meta.v1` types.
private struct DefaultStrategy: ResourceStrategy {
  var kinds: [ByteString] { [] }

  var fieldRules: FieldRules {
    [
      "meta.v1.LabelSelectorRequirement core.v1.NodeSelectorRequirement": [
        "key": .custom, "operator": .custom,
      ]
    ]
  }

  var typeRules: TypeChecks { ["meta.v1.LabelSelector": { $0.checkLabelSelector($1) }] }
}

/// The strategy for all custom resources, whose defaults, validation, selectors and columns come from their CRD.
private struct CustomResourceStrategy: ResourceStrategy {
  var kinds: [ByteString] { [] }
  var generation: GenerationPolicy { .countsChanges }
  var allowsUnconditionalUpdate: Bool { false }
  var finalizerDomains: FinalizerDomains { .optional }
}
