internal import APIMachinery
internal import Documents
internal import Primitives
internal import Serialization

/// Deletes previously applied objects that match a selector and are no longer in the files.
struct ObjectPruning<Store: WritableObjectStore> {
  var store: Store
  var selector: LabelSelector
  var applied: AppliedSet
  var deletion: ObjectDeletion<Store>

  private static var pageRecords: Int { 500 }

  /// Prunes one kind, and returns the pruned objects' display names and the errors. A namespaced kind is pruned only in
  /// the namespaces that the files use.
  func prune(
    _ type: ResourceType
  ) async throws(StoreFailure) -> [Result<String, ManifestError>] {
    var outcomes: [Result<String, ManifestError>] = []
    let prefixes =
      type.isNamespaced
      ? applied.namespaces.sorted().map { type.prefix(namespace: $0) } : [type.prefix()]
    for prefix in prefixes {
      var key = prefix
      var revision = Revision.zero
      while true {
        let page = try await store.records(
          prefix: prefix, from: key, limit: Self.pageRecords, revision: revision)
        for record in page.records where !applied.contains(record.key) {
          if let outcome = try await prune(record, type) { outcomes.append(outcome) }
        }
        guard page.hasMore, let last = page.records.last else { break }
        key = last.key + [0]
        revision = page.revision
      }
    }
    return outcomes
  }

  /// Deletes an object if it qualifies for pruning. Returns its display name, such as `deployment.apps/web`, or the
  /// error; nil if it does not qualify or no longer exists.
  private func prune(
    _ record: StoredRecord, _ type: ResourceType
  ) async throws(StoreFailure) -> Result<String, ManifestError>? {
    guard let identity = type.identity(ofKey: record.key),
      let object = StoredValue(record.value).object, LastApplied.isIn(object),
      selector.matches(object), object[path: "metadata", "deletionTimestamp"] == nil
    else { return nil }
    let outcome = try await deletion.delete(
      type, namespace: identity.namespace, name: identity.name)
    switch outcome {
    case .absent: return nil
    case .deleted, .held, .stopping, .emptying:
      return .success(type.title(of: identity.name))
    case .rejected(let reason):
      return .failure(
        ManifestError(
          file: String(decoding: record.key, as: UTF8.self), position: nil, message: reason))
    }
  }
}
