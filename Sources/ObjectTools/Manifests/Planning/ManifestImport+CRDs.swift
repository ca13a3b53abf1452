internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Loads the stored CRDs on demand, because they are large and most input needs none.
extension ManifestImport {
  struct CRDState {
    fileprivate(set) var areLoaded = false
    /// Whether the current pass has applied a CRD.
    var wereImported = false
    /// The input's CRDs that are not applied. They only serve to identify their objects.
    var leftOut: [Value] = []
    fileprivate var hasTriedOwnerKinds = false
    /// The CRDs whose kind or plural another one claims, with the name of that one.
    fileprivate var rivals: [ByteString: ByteString] = [:]

    func checkNames(of type: ResourceType) throws(WriteFailure) {
      guard type.isCustom, let rival = rivals[type.qualifiedName] else { return }
      throw .rejected(
        .badRequest("the CRDs \(type.qualifiedName) and \(rival) both claim its kind or plural"))
    }
  }

  mutating func loadCRDs() async throws(StoreFailure) {
    if crds.areLoaded { return }
    crds.areLoaded = true

    let stored = try await store.storedCRDs()
    if !options.isOffline {
      crds.rivals = CRDName.rivals(
        among: stored.compactMap { CRDName.holder($0.value, at: $0.key) })
    }
    for crd in StoredCRDs.served(stored) where !isSuperseded(crd) {
      checker.define(options.isOffline ? crd.with(path: ["spec", "conversion"], nil) : crd)
    }
    for crd in crds.leftOut {
      checker.define(crd)
    }
  }

  /// Custom resources are written with the stored CRD, which may differ from its manifest.
  mutating func reloadImportedCRDs() async throws(StoreFailure) {
    guard crds.wereImported else { return }
    crds.wereImported = false
    crds.areLoaded = false
    try await loadCRDs()
  }

  /// An owner of an unknown kind would be neither linked nor checked.
  mutating func loadKinds(ofOwnersOf manifest: Manifest) async throws(StoreFailure) {
    if crds.areLoaded || crds.hasTriedOwnerKinds { return }
    let hasUnknownOwner = manifest.owners.contains {
      OwnerLinks.owner($0, in: manifest.namespace, table) == nil
    }
    guard hasUnknownOwner else { return }

    crds.hasTriedOwnerKinds = true
    // An etcd user may name an owner without the right to read CRDs.
    if await store.deniesReading(ResourceType.customResourceDefinitions.prefix()) { return }
    try await loadCRDs()
  }

  /// Whether a validation knows the kind already, perhaps from a newer CRD elsewhere in its input.
  private func isSuperseded(_ crd: Value) -> Bool {
    guard let kinds = options.offline?.kinds else { return false }
    let known = kinds.type(
      group: crd.string("spec", "group"), plural: crd.string("spec", "names", "plural"))
    let key = ResourceType.customResourceDefinitions.key(
      namespace: nil, name: crd.string("metadata", "name"))
    return known != nil && !applied.contains(key)
  }
}
