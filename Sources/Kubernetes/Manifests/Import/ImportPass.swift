internal import APIMachinery

/// The order in which objects are imported, wherever they stand. Files are read once for each pass.
enum ImportPass: CaseIterable {
  /// Namespaces, and definitions of kinds.
  case namespacesAndCRDs
  /// What has a say in new objects of other kinds: accounts, limits, classes.
  case admissionInputs
  /// Everything else.
  case remaining

  /// The pass in which a manifest has its turn.
  init(of manifest: Manifest) {
    if manifest.isPrerequisite {
      self = .namespacesAndCRDs
    } else {
      self =
        Self.admissionInputKinds.contains(manifest.type.kind) && !manifest.type.isCustom
        ? .admissionInputs : .remaining
    }
  }

  /// Words one of which every document has that the pass is for; empty: it is for all.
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
