internal import APIMachinery
internal import Documents

/// The rules of one type. Shared by reference: each object that is checked looks at many.
final class TypeRules: Sendable {
  /// Rules between fields.
  typealias Together = @Sendable (inout RuleChecker, Value) -> Void

  /// The same as it is kept: by itself it would be wrapped each time that it is handed from one generic type to another.
  struct Check: Sendable {
    let body: Together
  }

  /// A rule of a single field.
  struct Field: Sendable {
    let name: String
    let rule: FieldRule
    /// The field's bit among those of the type.
    let bit: UInt64
    /// Whether there is something wrong where there is no value.
    let mindsAbsence: Bool
  }

  /// Rules of single fields.
  let fields: [Field]
  let together: Check?
  /// Fields in which there are rules.
  let children: [(name: String, type: FieldType, bit: UInt64)]
  /// Whether mistakes in the fields are told before those of the type itself.
  let tellsChildrenFirst: Bool

  private init(
    _ fields: [Field], _ together: Check?,
    children: [(name: String, type: FieldType, bit: UInt64)], tellsChildrenFirst: Bool
  ) {
    self.fields = fields
    self.together = together
    self.children = children
    self.tellsChildrenFirst = tellsChildrenFirst
  }

  /// In the order of the schema's types; nil where neither the type nor anything in it has rules.
  static let byPlace: [TypeRules?] = {
    let types = KubernetesSchema.shared.types
    let tables = FieldRuleTable.byType
    var together: [String: Check] = [:]
    for (names, rule) in togetherTable {
      let check = Check(body: rule)
      for name in names.split(separator: " ") { together[KubernetesSchema.fullName(name)] = check }
    }
    let fields = types.map { own($0, tables[$0.name] ?? [:]) }
    let isReached = KubernetesSchema.holding(
      types.indices.map { !fields[$0].isEmpty || together[types[$0].name] != nil },
      through: isFollowed)
    let pod = KubernetesSchema.fullName("core.v1.PodSpec")
    return types.enumerated().map { place, type in
      guard isReached[place] else { return nil }
      return TypeRules(
        fields[place], together[type.name],
        children: type.writtenFields.filter { reaches($0, isReached) }
          .map { ($0.name, $0.type, type.bit(of: $0.name)) },
        tellsChildrenFirst: type.name == pod)
    }
  }()

  /// The full names of the types that have rules between fields.
  static var names: [String] {
    togetherTable.flatMap { $0.key.split(separator: " ") }.map(KubernetesSchema.fullName)
  }

  /// Metadata are checked on their own, and a status is for controllers to write.
  private static func isFollowed(_ field: SchemaField) -> Bool {
    field.name != "metadata" && field.name != "status"
  }

  private static func reaches(_ field: SchemaField, _ isReached: [Bool]) -> Bool {
    guard isFollowed(field), let place = field.type.innermostStructure?.builtInIndex else {
      return false
    }
    return isReached[place]
  }

  /// What the schema says of a type's fields, and what the table says instead or besides.
  private static func own(_ type: SchemaFields, _ table: [String: FieldRule]) -> [Field] {
    var rules: [(name: String, rule: FieldRule)] = []
    for field in type.writtenFields {
      let special = table[field.name]
      if case .custom? = special { continue }
      if field.isRequired, field.type == .string, special?.isAboutAbsence != true {
        rules.append((field.name, .present))
      }
      if !field.enumeration.isEmpty, special == nil {
        rules.append((field.name, .oneOf(field.enumeration)))
      }
      if let special { rules.append((field.name, special)) }
    }
    return rules.map {
      Field(
        name: $0.name, rule: $0.rule, bit: type.bit(of: $0.name), mindsAbsence: $0.rule.mindsAbsence
      )
    }
  }

  private static let togetherTable: KeyValuePairs<String, Together> = [
    "meta.v1.LabelSelector": { $0.checkLabelSelector($1) },
    "core.v1.NodeSelector": { $0.checkNodeSelector($1) },
    "core.v1.NodeSelectorTerm": { $0.checkNodeSelectorTerm($1) },
    "core.v1.PodAffinityTerm": { $0.checkAffinityTerm($1) },
    "core.v1.Toleration": { $0.checkToleration($1) },
    "core.v1.PodSpec": { $0.checkPod($1) },
    "core.v1.PodTemplateSpec": { $0.checkTemplateMetadata($1) },
    "core.v1.Container": { $0.checkContainer($1) },
    "core.v1.EnvVar": { $0.checkVariable($1) },
    "core.v1.EnvFromSource": { $0.checkVariableSource($1) },
    "core.v1.ObjectFieldSelector": { $0.checkFieldReference($1) },
    "core.v1.Probe": { $0.checkProbe($1) },
    "core.v1.LifecycleHandler": { $0.checkHandler($1, ["exec", "httpGet", "tcpSocket", "sleep"]) },
    "core.v1.SecurityContext": { $0.checkSecurityContext($1) },
    "core.v1.SeccompProfile": { $0.checkProfile($1, "seccomp") },
    "core.v1.AppArmorProfile": { $0.checkProfile($1, "AppArmor") },
    "core.v1.ResourceRequirements": { $0.checkResources($1) },
    "core.v1.Volume": { $0.checkVolumeSource($1, isPersistent: false) },
    "core.v1.AzureDiskVolumeSource": { $0.checkAzureDisk($1) },
    "core.v1.DownwardAPIVolumeFile": { $0.checkDownwardFile($1) },
    "core.v1.VolumeProjection": { $0.checkProjection($1) },
    "core.v1.PersistentVolumeSpec": { $0.checkVolume($1) },
    "core.v1.PersistentVolumeClaimSpec": { $0.checkClaim($1) },
    "core.v1.ServiceSpec": { $0.checkService($1) },
    "core.v1.EndpointSubset": { $0.checkSubset($1) },
    "core.v1.ConfigMap": { $0.checkConfigMap($1) },
    "core.v1.Secret": { $0.checkSecret($1) },
    "core.v1.LimitRangeSpec": { $0.checkLimitRange($1) },
    "core.v1.ResourceQuotaSpec": { $0.checkQuota($1) },
    "core.v1.Event": { $0.checkCoreEvent($1) },
    "core.v1.NodeSpec": { $0.checkNode($1) },
    "core.v1.ReplicationControllerSpec": { $0.checkController($1) },
    "events.v1.Event": { $0.checkEvent($1) },
    "apps.v1.DeploymentSpec": { $0.checkDeployment($1) },
    "apps.v1.ReplicaSetSpec": { $0.checkWorkload($1, isStrict: true) },
    "apps.v1.StatefulSetSpec": { $0.checkStatefulSet($1) },
    "apps.v1.DaemonSetSpec": { $0.checkDaemonSet($1) },
    "apps.v1.ControllerRevision": { checker, revision in
      if revision["data"] == nil { checker.required("data", "data is mandatory") }
    },
    "batch.v1.JobSpec": { $0.checkJob($1) },
    "batch.v1.CronJobSpec": { $0.checkCronJob($1) },
    "autoscaling.v1.HorizontalPodAutoscalerSpec autoscaling.v2.HorizontalPodAutoscalerSpec": {
      $0.checkScaler($1)
    },
    "autoscaling.v2.HPAScalingRules": { $0.checkScalingRules($1) },
    "autoscaling.v2.MetricSpec": { $0.checkMetric($1) },
    "policy.v1.PodDisruptionBudgetSpec": { $0.checkBudget($1) },
    "scheduling.v1.PriorityClass": { $0.checkPriority($1) },
    "networking.v1.IngressSpec": { $0.checkIngress($1) },
    "networking.v1.IngressBackend": { $0.checkBackend($1) },
    "networking.v1.HTTPIngressPath": { $0.checkIngressPath($1) },
    "networking.v1.IngressClassParametersReference": { $0.checkClassParameters($1) },
    "networking.v1.NetworkPolicyPeer": { $0.checkPeer($1) },
    "networking.v1.NetworkPolicyPort": { $0.checkPolicyPort($1) },
    "networking.v1.IPBlock": { $0.checkBlock($1) },
    "networking.v1.ServiceCIDRSpec": { $0.checkServiceRanges($1) },
    "networking.v1.IPAddressSpec": { checker, address in
      if address["parentRef"] == nil { checker.required("parentRef") }
    },
    "discovery.v1.EndpointSlice": { $0.checkEndpointSlice($1) },
    "rbac.v1.Role rbac.v1.ClusterRole": { $0.checkRole($1) },
    "rbac.v1.RoleBinding rbac.v1.ClusterRoleBinding": { $0.checkBinding($1) },
    "certificates.v1.CertificateSigningRequestSpec": { $0.checkSigningRequest($1) },
    "admissionregistration.v1.ValidatingWebhookConfiguration admissionregistration.v1.MutatingWebhookConfiguration":
      { $0.checkWebhooks($1) },
    "admissionregistration.v1.ValidatingAdmissionPolicySpec": { $0.checkValidatingPolicy($1) },
    "admissionregistration.v1.MutatingAdmissionPolicySpec": { $0.checkMutatingPolicy($1) },
    "admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec": {
      $0.checkPolicyBinding($1)
    },
    "apiregistration.v1.APIServiceSpec": { $0.checkAPIService($1) },
    "flowcontrol.v1.FlowSchemaSpec": { $0.checkFlowSchema($1) },
    "flowcontrol.v1.PriorityLevelConfigurationSpec": { $0.checkPriorityLevel($1) },
    "storage.v1.VolumeAttributesClass": { checker, type in
      if type["parameters"] == nil {
        checker.required("parameters", "must contain at least one key/value pair")
      }
    },
    "storage.v1.CSIDriverSpec": { checker, driver in
      for mode in driver["volumeLifecycleModes"]?.elements ?? []
      where mode != "Persistent" && mode != "Ephemeral" {
        checker.unsupported("volumeLifecycleModes", mode, ["Persistent", "Ephemeral"])
      }
    },
    "resource.v1.DeviceRequest": { $0.checkDeviceRequest($1) },
    "resource.v1.ResourceSliceSpec": { $0.checkResourceSlice($1) },
    "apiextensions.v1.CustomResourceDefinition": { $0.checkDefinition($1) },
  ]
}

extension SchemaFields {
  /// A field's bit among those of the type.
  fileprivate func bit(of name: String) -> UInt64 {
    guard let place = place(of: name), place < 64 else {
      fatalError("\(self.name) has no field \(name), or more than bits")
    }
    return 1 << UInt64(place)
  }
}
