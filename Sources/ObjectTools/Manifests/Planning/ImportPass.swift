internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// The phases of an import, in order. Each pass reads all files again.
enum ImportPass {
  /// Finds out what an atomic apply removes first: see `ManifestImport.prunedFirst`.
  case survey
  case namespacesAndCRDs
  /// The objects that admission reads, such as ServiceAccounts, LimitRanges, roles and classes.
  case admissionInputs
  case remaining
  /// The objects with owners. This pass is repeated for each level of owners.
  case dependents

  static let initial = [namespacesAndCRDs, admissionInputs, remaining]

  init(of manifest: Manifest) {
    let isInput = Self.admissionInputKinds.contains(manifest.type.kind) && !manifest.type.isCustom
    self = manifest.isPrerequisite ? .namespacesAndCRDs : isInput ? .admissionInputs : .remaining
  }

  /// Every document that this import phase handles contains one of these strings. If empty, no document can be skipped.
  var keywords: [StaticString] {
    switch self {
    case .survey: ["Service", "AdmissionPolicy", "WebhookConfiguration", "ownerReferences"]
    case .namespacesAndCRDs: ["Namespace", "CustomResourceDefinition"]
    case .admissionInputs: Self.admissionInputNames
    case .remaining: []
    case .dependents: ["ownerReferences"]
    }
  }

  private static let admissionInputNames: [StaticString] = [
    "ClusterRole", "IngressClass", "LimitRange", "PriorityClass", "ResourceQuota", "Role",
    "RuntimeClass", "ServiceAccount", "StorageClass",
  ]

  private static let admissionInputKinds = Set(
    admissionInputNames.map { ByteString($0.description) })
}
