internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// What an undo must read to find the selected writes.
extension WriteSelection {
  /// Returns the keys and prefixes of the selected kinds and objects.
  /// - Parameter home: the only namespace of the kinds; nil for all.
  func places(in home: ByteString?, _ table: ResourceTable) -> [Bytes] {
    guard let objects else { return table.prefixes(in: home.map { [$0] }) }
    return objects.map { $0.name.isEmpty ? $0.type.prefix(namespace: home) : $0.key }
  }

  var hasOnlyNames: Bool { objects?.allSatisfy { !$0.name.isEmpty } == true }

  /// Whether an object can be selected before a write or after it, if this is its state then.
  func mayInclude(_ record: StoredRecord, _ table: ResourceTable) -> Bool {
    guard let type = table.type(ofKey: record.key) else { return false }
    if record.isEncrypted { return true }
    // Most objects belong to no release, or to another one, and decoding them takes far longer.
    let home = type.identity(ofKey: record.key)?.namespace ?? namespace
    let mark = release ?? (home == namespace ?? home ? nil : "meta.helm.sh")
    if let mark, !ByteString(decoding: record.value).contains(mark) { return false }
    return includesObject(of: PastWrite(type, from: record.objectOrStandIn(type), to: nil, by: nil))
  }
}

extension ResourceTable {
  /// Returns the prefixes of the objects in some namespaces, or in all for nil. Those of Events and
  /// Leases are left out.
  func prefixes(in namespaces: Set<ByteString>?, clusterScoped: Bool = true) -> [Bytes] {
    let prefixes = types.filter { !$0.isTransient }.flatMap { type -> [Bytes] in
      guard type.isNamespaced else { return clusterScoped ? [type.prefix()] : [] }
      return namespaces?.map { type.prefix(namespace: $0) } ?? [type.prefix()]
    }
    return KeyScope(prefixes).keys
  }
}
