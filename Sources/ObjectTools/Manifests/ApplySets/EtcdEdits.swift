internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// The fields of an object whose values were put through the etcd API, past admission.
///
/// Such an edit leaves a field with its manager, as admission does. Only the history tells them apart.
struct EtcdEdits {
  private(set) var certain: Set<ByteString> = []
  /// The fields that are older than the history, which begins with the write of an etcd client.
  private(set) var possible: Set<ByteString> = []

  /// Goes back from the current record to the write that has last changed each field.
  /// - Parameter fields: paths, as `MemberDrift` names them.
  mutating func search(
    _ fields: [ByteString], of record: StoredRecord, _ type: ResourceType,
    _ table: ResourceTable, in store: any WritableObjectStore, _ history: any RecordHistory
  ) async throws {
    var open = Set(fields)
    var newer = record
    while !open.isEmpty, let after = StoredValue(newer.value).object {
      let revision = Revision(newer.modRevision.rawValue - 1)
      guard try await history.revision(at: .revision(revision)) != nil else {
        possible = try await history.isByEtcdClient(newer) ? open : []
        return
      }
      // A store in memory has only one state.
      guard let older = try await store.record(record.key, revision: revision),
        older.modRevision < newer.modRevision, let before = StoredValue(older.value).object
      else { return }

      let paths = MemberDrift.paths(from: before, to: after, type, table)
      let written = open.filter { field in paths.contains { MemberDrift.overlap($0, field) } }
      if !written.isEmpty, Self.traces(in: before) == Self.traces(in: after),
        try await history.isByEtcdClient(newer)
      {
        certain.formUnion(written)
      }
      open.subtract(written)
      newer = older
    }
  }

  /// What kube-apiserver and `keelsonctl kube apply` change in their writes. They are etcd clients
  /// too, but run admission.
  private static func traces(in object: Value) -> [Value?] {
    [
      object[path: "metadata", "managedFields"], object[path: "metadata", "generation"],
      object[path: "metadata", "annotations", LastApplied.annotation],
    ]
  }
}

extension RecordHistory {
  fileprivate func isByEtcdClient(_ record: StoredRecord) async throws -> Bool {
    var author: ChangeAuthor?
    try await forEachVersion(of: [record.key]) { version in
      if version.record.modRevision == record.modRevision {
        author = version.author
      }
    }
    return author?.isEtcdClient == true
  }
}
