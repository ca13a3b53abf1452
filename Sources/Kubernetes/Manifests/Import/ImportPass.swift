internal import APIMachinery

/// The order in which objects are imported, wherever they stand. Files are read once for each pass.
enum ImportPass: CaseIterable {
  /// Namespaces, and definitions of kinds.
  case places
  /// What has a say in new objects of other kinds: accounts, limits, classes.
  case terms
  /// Everything else.
  case others

  /// The pass in which a manifest has its turn.
  init(of manifest: Manifest) {
    if manifest.comesFirst {
      self = .places
    } else {
      self =
        Self.termKinds.contains(manifest.type.kind) && !manifest.type.isCustom ? .terms : .others
    }
  }

  /// Words one of which every document has that the pass is for; empty: it is for all.
  var words: [StaticString] {
    switch self {
    case .places: ["Namespace", "CustomResourceDefinition"]
    case .terms: Self.termWords
    case .others: []
    }
  }

  private static let termWords: [StaticString] = [
    "IngressClass", "LimitRange", "PriorityClass", "RuntimeClass", "ServiceAccount",
    "StorageClass",
  ]

  private static let termKinds = Set(termWords.map(\.description))
}
