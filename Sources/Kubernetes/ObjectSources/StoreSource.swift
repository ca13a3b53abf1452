internal import APIMachinery
package import Access
internal import Authorization
internal import Documents
package import Manifests
package import ObjectClient
package import Primitives
internal import Requests
internal import Serialization

/// The objects in the records of a store: a running one, or one that was read into memory.
package final class StoreSource: ObjectSource {
  /// What planning manifests needs from the operating system.
  package struct Planning: Sendable {
    /// The name in the versions of apply sets.
    let user: ByteString
    let now: @Sendable () -> Int64
    let random: @Sendable () -> UInt64

    package init(
      user: ByteString, now: @escaping @Sendable () -> Int64,
      random: @escaping @Sendable () -> UInt64
    ) { (self.user, self.now, self.random) = (user, now, random) }
  }

  package let store: any WritableObjectStore
  /// The revision being read. If none was requested, it is zero until the first list.
  package private(set) var revision: Revision
  package var traits = SourceTraits()
  package var history: (any RecordHistory)?
  package var planning: Planning?
  package var readEtcdAccess: () async throws -> AccessState = {
    throw SourceFailure("manifests do not have them")
  }

  package init(_ store: any WritableObjectStore, at revision: Revision = .zero) {
    (self.store, self.revision) = (store, revision)
  }

  package func kinds() async throws -> SourceKinds {
    var (kinds, crds) = (SourceKinds(), [StoredObject]())
    try await forEach(ObjectSelection(.customResourceDefinitions, in: nil)) { crds.append($0) }
    kinds.define(crds)
    return kinds
  }

  package func list(_ selection: ObjectSelection, _ body: (SourceObject) async throws -> Void)
    async throws
  {
    let (type, namespace) = (selection.type, selection.namespace)
    guard let name = selection.name else {
      return try await forEach(below: type.prefix(namespace: namespace), in: store) {
        try await body(.stored($0))
      }
    }
    let key = type.key(namespace: namespace, name: name)
    if let record = try await store.record(key, revision: revision) {
      try await body(.stored(record))
    }
  }

  private func forEach(
    below prefix: Bytes, in store: some ObjectStore, _ body: (StoredRecord) async throws -> Void
  ) async throws {
    var pages = RecordPages(store, prefix: prefix, revision: revision)
    while let page = try await pages.next() {
      if revision == .zero { revision = pages.revision }
      for record in page { try await body(record) }
    }
  }

  package func versions(of object: ObjectReference, _ body: (ObjectVersion) throws -> Void)
    async throws -> Revision
  {
    guard let history else { throw SourceFailure("manifests have no history") }
    let last = traits.moment == nil ? .zero : revision
    return try await history.forEachVersion(of: [object.key]) { version in
      let record = version.record
      if last != .zero, record.modRevision > last { return }
      try body(
        ObjectVersion(
          record.value.isEmpty ? nil : StoredObject(record, type: object.type),
          at: record.modRevision, number: version.number, seconds: version.seconds,
          isCompacted: version.isCompacted))
    }
  }

  package func apply(
    _ files: [any ManifestFile], _ query: Query, concurrency: Int, report: (ImportEvent) -> Void
  ) async throws -> ApplyResult {
    guard let planning else { throw SourceFailure("manifests cannot be applied here") }
    var request = try request(query)
    request.options.concurrency = concurrency
    // A plan reads the newest state, so give it a copy of a past one.
    let store = traits.moment == nil || store is StagedStore ? store : try await copy()
    if request.isAtomic {
      return try await AtomicApply(
        request, to: store, by: planning.user, now: planning.now, random: planning.random
      ).run(files)
    }
    var planner = ManifestImport(
      into: store, options: request.options, now: planning.now, random: planning.random)
    var result = ApplyResult(.emptyObject)
    result.summary = try await planner.run(files) { report($0) }
    guard result.summary.objects > 0 else { throw SourceFailure("the files hold no objects") }
    return result
  }

  private func copy() async throws -> any WritableObjectStore {
    var records: [StoredRecord] = []
    for prefix in [Bytes(ResourceType.root.utf8), ApplySetKeys.prefix] {
      try await store.forEach(below: prefix, at: revision) { records.append($0) }
    }
    return StagedStore(holding: records)
  }

  package func applySetVersions(_ query: Query) async throws -> [ApplySetHistory.Version] {
    guard let set = try request(query).applySet else { return [] }
    return try await ApplySetHistory(of: set, in: store, for: DirectAdmission()).versions
  }

  private func request(_ query: Query) throws -> AtomicRequest {
    var request = try AtomicRequest(query.map { .init(ByteString($0), ByteString($1)) })
    request.applySet?.root = traits.root
    return request
  }

  package func etcdAccess() async throws -> AccessState { try await readEtcdAccess() }
}
