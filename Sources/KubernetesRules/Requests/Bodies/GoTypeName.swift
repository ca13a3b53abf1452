internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// The Go type names that appear in kube-apiserver's decoding errors.
enum GoTypeName {
  /// Returns the Go type of a field, or of an element inside it.
  static func text(of type: FieldType, in field: SchemaField?, of owner: SchemaType?) -> ByteString
  {
    switch type {
    case .string:
      guard let field, let owner, let name = texts["\(owner.shortName).\(field.name)"] else {
        return "string"
      }
      return "\(package(of: owner)).\(name)"
    case .bytes: return "[]uint8"
    case .boolean: return "bool"
    case .int32: return "int32"
    case .int64: return "int64"
    case .double: return "float64"
    case .intOrString: return "intstr.IntOrString"
    case .quantity: return "resource.Quantity"
    case .time: return "v1.Time"
    case .microTime: return "v1.MicroTime"
    case .any: return "runtime.RawExtension"
    case .structure(let type): return "\(package(of: type)).\(type.shortName)"
    case .list(let element): return "[]" + text(of: element, in: field, of: owner)
    case .map(.quantity): return "v1.ResourceList"
    case .map(let element): return "map[string]" + text(of: element, in: field, of: owner)
    case .either(let first, _): return text(of: first, in: field, of: owner)
    }
  }

  /// Returns the type's Go package, which is named after the API version.
  private static func package(of type: SchemaType) -> ByteSubstring {
    type.name.split(separator: ".").dropLast().last ?? "v1"
  }

  /// Returns the embedded Go structs whose fields JSON inlines into a type.
  static func innerStructures(of type: SchemaType) -> [ByteString] {
    switch type.shortName {
    case "Volume": ["VolumeSource"]
    case "PersistentVolumeSpec": ["PersistentVolumeSource"]
    case "Probe": ["ProbeHandler"]
    case "EphemeralContainer": ["EphemeralContainerCommon"]
    case "IngressRule": ["IngressRuleValue"]
    case "RuleWithOperations": ["Rule"]
    case "NamedRuleWithOperations": ["RuleWithOperations", "Rule"]
    default: ["LocalObjectReference"]
    }
  }

  /// The named Go string types, keyed by `TYPE.FIELD`.
  private static let texts: [ByteString: ByteString] = {
    var names: [ByteString: ByteString] = [:]
    for line in table.split(separator: "\n") {
      let words = line.split(separator: " ")
      for word in words.dropFirst() { names[ByteString(word)] = ByteString(words[0]) }
    }
    return names
  }()

  /// Each line has a Go type, followed by the fields of that type.
  private static let table = """
    PullPolicy Container.imagePullPolicy EphemeralContainer.imagePullPolicy
    PullPolicy ImageVolumeSource.pullPolicy
    TerminationMessagePolicy Container.terminationMessagePolicy
    TerminationMessagePolicy EphemeralContainer.terminationMessagePolicy
    ContainerRestartPolicy Container.restartPolicy EphemeralContainer.restartPolicy
    RestartPolicy PodSpec.restartPolicy
    DNSPolicy PodSpec.dnsPolicy
    PreemptionPolicy PodSpec.preemptionPolicy PriorityClass.preemptionPolicy
    OSName PodOS.name
    PodPhase PodStatus.phase
    PodQOSClass PodStatus.qosClass
    PodConditionType PodCondition.type PodReadinessGate.conditionType
    ConditionStatus PodCondition.status NodeCondition.status DeploymentCondition.status
    ConditionStatus JobCondition.status
    Protocol ContainerPort.protocol ServicePort.protocol EndpointPort.protocol
    Protocol NetworkPolicyPort.protocol
    URIScheme HTTPGetAction.scheme
    TaintEffect Taint.effect Toleration.effect
    TolerationOperator Toleration.operator
    NodeSelectorOperator NodeSelectorRequirement.operator
    LabelSelectorOperator LabelSelectorRequirement.operator
    UnsatisfiableConstraintAction TopologySpreadConstraint.whenUnsatisfiable
    NodeInclusionPolicy TopologySpreadConstraint.nodeAffinityPolicy
    NodeInclusionPolicy TopologySpreadConstraint.nodeTaintsPolicy
    Capability Capabilities.add Capabilities.drop
    ProcMountType SecurityContext.procMount
    SeccompProfileType SeccompProfile.type
    AppArmorProfileType AppArmorProfile.type
    StorageMedium EmptyDirVolumeSource.medium
    HostPathType HostPathVolumeSource.type
    MountPropagationMode VolumeMount.mountPropagation
    RecursiveReadOnlyMode VolumeMount.recursiveReadOnly
    PersistentVolumeAccessMode PersistentVolumeClaimSpec.accessModes
    PersistentVolumeAccessMode PersistentVolumeSpec.accessModes
    PersistentVolumeMode PersistentVolumeClaimSpec.volumeMode PersistentVolumeSpec.volumeMode
    PersistentVolumeReclaimPolicy PersistentVolumeSpec.persistentVolumeReclaimPolicy
    PersistentVolumeReclaimPolicy StorageClass.reclaimPolicy
    PersistentVolumePhase PersistentVolumeStatus.phase
    PersistentVolumeClaimPhase PersistentVolumeClaimStatus.phase
    ServiceType ServiceSpec.type
    ServiceAffinity ServiceSpec.sessionAffinity
    ServiceExternalTrafficPolicy ServiceSpec.externalTrafficPolicy
    ServiceInternalTrafficPolicy ServiceSpec.internalTrafficPolicy
    IPFamily ServiceSpec.ipFamilies
    IPFamilyPolicy ServiceSpec.ipFamilyPolicy
    SecretType Secret.type
    LimitType LimitRangeItem.type
    ResourceQuotaScope ResourceQuotaSpec.scopes ScopedResourceSelectorRequirement.scopeName
    FinalizerName NamespaceSpec.finalizers
    NamespacePhase NamespaceStatus.phase
    UID ObjectMeta.uid OwnerReference.uid ObjectReference.uid Preconditions.uid
    ManagedFieldsOperationType ManagedFieldsEntry.operation
    DeploymentStrategyType DeploymentStrategy.type
    StatefulSetUpdateStrategyType StatefulSetUpdateStrategy.type
    DaemonSetUpdateStrategyType DaemonSetUpdateStrategy.type
    PodManagementPolicyType StatefulSetSpec.podManagementPolicy
    ConcurrencyPolicy CronJobSpec.concurrencyPolicy
    CompletionMode JobSpec.completionMode
    PodReplacementPolicy JobSpec.podReplacementPolicy
    PathType HTTPIngressPath.pathType
    PolicyType NetworkPolicySpec.policyTypes
    VolumeBindingMode StorageClass.volumeBindingMode
    AddressType EndpointSlice.addressType
    MetricSourceType MetricSpec.type
    MetricTargetType MetricTarget.type
    KeyUsage CertificateSigningRequestSpec.usages
    RequestConditionType CertificateSigningRequestCondition.type
    FailurePolicyType ValidatingWebhook.failurePolicy MutatingWebhook.failurePolicy
    MatchPolicyType ValidatingWebhook.matchPolicy MutatingWebhook.matchPolicy
    MatchPolicyType MatchResources.matchPolicy
    SideEffectClass ValidatingWebhook.sideEffects MutatingWebhook.sideEffects
    OperationType RuleWithOperations.operations NamedRuleWithOperations.operations
    ScopeType RuleWithOperations.scope NamedRuleWithOperations.scope
    ResourceScope CustomResourceDefinitionSpec.scope
    """
}
