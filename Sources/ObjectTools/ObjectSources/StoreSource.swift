internal import KeelsonAPIMachinery
package import KeelsonAccess
package import KeelsonDocuments
package import KeelsonManifests
package import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization
package import KeelsonStoredObjects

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

  /// Passes the versions of a key or a prefix to `body`, at least those since a time.
  package typealias VersionReader = (
    _ key: Bytes, _ since: Duration?, _ body: (RecordVersion) throws -> Void
  ) throws -> HistoryGaps

  package let store: any WritableObjectStore
  /// The revision being read. If none was requested, it is zero until the first list.
  package private(set) var revision: Revision
  package var traits = SourceTraits()
  package var history: (any RecordHistory)?
  /// Reads versions from a backup target, which reaches further back than `history`.
  package var readArchivedVersions: VersionReader?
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
      .require()
    kinds.define(crds)
    return kinds
  }

  package func list(_ selection: ObjectSelection, _ body: (SourceObject) async throws -> Void)
    async throws -> Completeness
  {
    let (type, namespace) = (selection.type, selection.namespace)
    guard let name = selection.name else {
      try await forEach(below: type.prefix(namespace: namespace), in: store) {
        try await body(.stored($0))
      }
      return .whole
    }
    let key = type.key(namespace: namespace, name: name)
    if let record = try await store.record(key, revision: revision) {
      try await body(.stored(record))
    }
    return .whole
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

  package func apply(
    _ files: [any ManifestFile], _ query: Query, concurrency: Int,
    report: @escaping (ImportEvent) -> Void
  ) async throws -> ApplyResult {
    guard let planning else { throw SourceFailure("manifests cannot be applied here") }
    var request = try request(query)
    request.options.concurrency = concurrency
    // A plan reads the newest state, so give it a copy of a past one.
    let store = traits.moment == nil || store is StagedStore ? store : try await copy()
    let admission = DirectAdmission()
    if request.isAtomic {
      var apply = AtomicApply(
        request, to: store, by: planning.user, now: planning.now, random: planning.random)
      apply.admission = { _, _ in admission }
      apply.history = history
      return try await apply.run(files)
    }

    let preview =
      request.options.isDryRun && !(store is StagedStore) ? StagedStore(over: store) : nil
    let apply = PartialApply(
      into: preview ?? store, options: request.options, admission: admission, now: planning.now,
      random: planning.random)
    var result = ApplyResult(.emptyObject)
    result.summary = try await apply.run(files) { report($0) }
    result.revision = apply.revision
    guard result.summary.objects > 0 else { throw SourceFailure("the files hold no objects") }
    if let preview { try await checkBudgets(of: preview, report) }
    return result
  }

  /// Throws the error that a storage budget would give to an apply that is not atomic.
  private func checkBudgets(of preview: StagedStore, _ report: (ImportEvent) -> Void) async throws {
    guard var changes = try? preview.transaction() else {
      let message: ByteString = "the input is too large to check it against storage budgets"
      return report(.warned(ManifestError(file: "dry run", position: nil, message: message)))
    }
    // Such an apply prunes last, so its prunes make no room for its writes.
    changes.writes.removeAll { $0.value == nil }
    if changes.writes.isEmpty { return }
    if let error = try await store.budgetError(of: changes) { throw error }
  }

  private func copy() async throws -> any WritableObjectStore {
    var records: [StoredRecord] = []
    for prefix in [Bytes(ResourceType.root.utf8), ApplySetKeys.prefix] {
      try await store.forEach(below: prefix, at: revision) { records.append($0) }
    }
    return StagedStore(holding: records)
  }

  package func applySets(_ query: Query) async throws -> Value {
    var report = ApplySetReport(in: store, for: DirectAdmission())
    report.root = traits.root
    report.recordHistory = history
    return try await report.response(to: request(query))
  }

  package func states(of object: ObjectReference, since seen: Revision?) async throws
    -> ObjectStates
  {
    let key = object.key
    func decoded(_ record: StoredRecord?) -> StoredObject? {
      record.flatMap { $0.value.isEmpty ? nil : StoredObject($0, type: object.type) }
    }
    // Only a range tells the store's revision.
    let page = try await store.records(prefix: key, from: key, limit: 1, revision: .zero)
    let record = page.records.first { $0.key == key }
    var states = ObjectStates(current: decoded(record), at: page.revision)
    let last = record?.modRevision ?? page.revision
    guard let seen, seen < last else { return states }
    guard let history, try await history.revision(at: .revision(seen)) != nil else {
      states.gap = "the history is compacted"
      return states
    }

    if let first = decoded(try await store.record(key, revision: seen))?.stored.object {
      states.earlier = [first]
    }
    try await history.forEachChange(below: key, in: seen.next...last) {
      states.earlier.append(decoded($0)?.stored.object)
    }
    return states
  }

  private func request(_ query: Query) throws -> AtomicRequest {
    var request = try AtomicRequest(query.map { .init(ByteString($0), ByteString($1)) })
    request.applySet?.root = traits.root
    return request
  }

  package func etcdAccess() async throws -> AccessState { try await readEtcdAccess() }
}
