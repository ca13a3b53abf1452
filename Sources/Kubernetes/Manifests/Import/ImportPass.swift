internal import APIMachinery

/// The phases of an import, in order. Each pass reads all files again.
enum ImportPass: CaseIterable {
  case namespacesAndCRDs
  /// The objects that admission reads, such as ServiceAccounts, LimitRanges and classes.
  case admissionInputs
  case remaining

  init(of manifest: Manifest) {
    if manifest.isPrerequisite {
      self = .namespacesAndCRDs
    } else {
      self =
        Self.admissionInputKinds.contains(manifest.type.kind) && !manifest.type.isCustom
        ? .admissionInputs : .remaining
    }
  }

  /// Every document that this import phase handles contains one of these strings. If empty, no document can be skipped.
  var keywords: [StaticString] {
    switch self {
    case .namespacesAndCRDs: ["Namespace", "CustomResourceDefinition"]
    case .admissionInputs: Self.admissionInputNames
    case .remaining: []
    }
  }

  private static let admissionInputNames: [StaticString] = [
    "IngressClass", "LimitRange", "PriorityClass", "RuntimeClass", "ServiceAccount",
    "StorageClass",
  ]

  private static let admissionInputKinds = Set(admissionInputNames.map(\.description))
}
