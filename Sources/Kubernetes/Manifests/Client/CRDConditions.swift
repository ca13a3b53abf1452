internal import APIMachinery
internal import Documents
internal import Kinds
internal import Primitives
internal import Serialization
internal import Synchronization

/// Makes writes of custom resources conditional on their CRD, so that an outdated schema never prunes a stored field.
final class CRDConditions: Sendable {
  /// The mod revision at which each `specDigest` was last seen in the store.
  private let revisions = Mutex<[Bytes: Revision]>([:])

  /// Returns the condition that the CRD of `type` is unchanged.
  /// - Parameter rereads: whether to read the CRD again, because a write with the last condition has failed.
  func condition(
    for type: ResourceType, in store: some ObjectStore, rereads: Bool
  ) async throws(WriteFailure) -> RelatedRecord {
    let key = ResourceType.builtIn("customresourcedefinitions").prefix() + type.qualifiedName.utf8
    if !rereads, let revision = revisions.withLock({ $0[type.specDigest] }) {
      return RelatedRecord(key: key, state: .changed(at: revision))
    }
    let record: StoredRecord?
    do throws(StoreFailure) { record = try await store.record(key) } catch { throw .store(error) }
    guard let record, let crd = StoredCRDs.served(StoredValue(record.value), at: key),
      ResourceType.specDigest(of: crd) == type.specDigest,
      type.isTerminating || crd.string("metadata", "deletionTimestamp").isEmpty
    else {
      throw .rejected(
        APIError(409, "Conflict", "its CustomResourceDefinition has changed meanwhile; try again"))
    }
    revisions.withLock { $0[type.specDigest] = record.modRevision }
    return RelatedRecord(key: key, state: .changed(at: record.modRevision))
  }
}
