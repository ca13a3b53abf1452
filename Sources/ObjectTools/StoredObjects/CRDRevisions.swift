internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import Synchronization

/// Finds the revisions of CRDs on which the writes of custom resources are conditional.
final class CRDRevisions: Sendable {
  /// The mod revision at which each `specDigest` was last seen in the store.
  private let revisions = Mutex<[Bytes: Revision]>([:])

  /// Returns a revision at which the stored CRD has the schema of `type`.
  /// - Parameter rereads: whether to read the CRD again, because a write with the last revision has failed.
  func revision(
    of type: ResourceType, in store: some ObjectStore, rereads: Bool
  ) async throws(WriteFailure) -> CRDRevision {
    let key = ResourceType.builtIn("customresourcedefinitions").prefix() + type.qualifiedName.utf8
    if !rereads, let revision = revisions.withLock({ $0[type.specDigest] }) {
      return CRDRevision(key: key, modRevision: revision)
    }
    let record: StoredRecord?
    do throws(StoreFailure) { record = try await store.record(key) } catch { throw .store(error) }
    // kube-apiserver stores CRDs as v1beta1, and the type comes from their v1 form.
    guard let record, let object = StoredObject(record, type: .customResourceDefinitions),
      let crd = StoredCRDs.served(object.stored, at: key),
      ResourceType.specDigest(of: crd) == type.specDigest,
      type.isTerminating || crd.string("metadata", "deletionTimestamp").isEmpty
    else {
      throw .rejected(
        APIError(409, "Conflict", "its CustomResourceDefinition has changed meanwhile; try again"))
    }
    revisions.withLock { $0[type.specDigest] = record.modRevision }
    return CRDRevision(key: key, modRevision: record.modRevision)
  }
}
