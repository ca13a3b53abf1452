package import KeelsonAPIMachinery
internal import KeelsonControllers
internal import KeelsonDependencies
internal import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// A store on which controllers act while a recovery writes.
package struct LiveCluster {
  let store: any WritableObjectStore
  /// That of the store, decrypted.
  let history: any RecordHistory
  /// Returns the time, and a new random number.
  let stamp: () -> RequestStamp
  /// Gives the controllers some time.
  let pause: (Duration) async throws -> Void

  static let root = Bytes(ResourceType.root.utf8)
  static let patience = Duration.seconds(RecoveryLimits.controllerSilenceSeconds)

  package init(
    store: any WritableObjectStore, history: any RecordHistory,
    stamp: @escaping () -> RequestStamp, pause: @escaping (Duration) async throws -> Void
  ) {
    self.store = store
    self.history = history
    self.stamp = stamp
    self.pause = pause
  }

  /// Returns the store's revision; nil if the user may read only some objects.
  package func revision() async -> Revision? {
    let key = CollectorProbe.keyPrefix
    return try? await store.records(prefix: key, from: key, limit: 1, revision: .zero).revision
  }

  /// Returns the removals and the versions of terminating objects since a revision, without their
  /// values, and the revision through which it has read.
  func deletions(after start: Revision) async throws -> (found: [StoredRecord], end: Revision) {
    guard let end = await revision(), end > start else { return ([], start) }
    var found: [StoredRecord] = []
    try await history.forEachChange(below: Self.root, in: start.next...end) { record in
      let isTransient = ResourceTable.kubernetes.type(ofKey: record.key)?.isTransient == true
      if !isTransient, record.isDeletion {
        found.append(StoredRecord(key: record.key, value: [], modRevision: record.modRevision))
      }
    }
    return (found, end)
  }

  /// Waits for a controller's response. Returns false if there is none.
  ///
  /// A controller responds only after its other work, so each deletion extends the wait.
  /// - Parameter patience: how long to wait without a deletion.
  /// - Parameter isWork: whether the deletion of a key can be that controller's work.
  func wait(
    _ patience: Duration = patience, during isWork: (Bytes) -> Bool,
    until isDone: () async throws -> Bool
  ) async throws -> Bool {
    var seen = await revision()
    var interval = Duration.milliseconds(10)
    var waited = Duration.zero
    var deadline = patience
    while try await !isDone() {
      if waited >= deadline {
        guard waited < .seconds(RecoveryLimits.controllerWaitSeconds), let start = seen
        else { return false }
        let (found, end) = try await deletions(after: start)
        guard found.contains(where: { isWork($0.key) }) else { return false }
        seen = end
        deadline += patience
      }
      try await pause(interval)
      waited += interval
      interval = min(interval * 3 / 2, .milliseconds(250))
    }
    return true
  }

  /// Commits writes with a revision for each. If they shared one, a kube-apiserver that resumes a
  /// watch among them would miss the rest.
  func commit(each changes: RecordTransaction) async throws(StoreFailure) -> WriteOutcome? {
    var batch = changes
    batch.isBatch = true
    do throws(StoreFailure) { return try await store.commit(ifSpace: batch) } catch {
      guard error.isRequestTooLarge else { throw error }
    }

    // etcd has no batches.
    var single = changes
    var outcome: WriteOutcome?
    for write in changes.writes {
      single.writes = [write]
      outcome = try await store.commit(ifSpace: single)
      guard case .written? = outcome else { break }
      single.conditions = []
    }
    return outcome
  }
}

extension StoredRecord {
  /// Whether this version of a history is a removal, or that of a terminating object.
  fileprivate var isDeletion: Bool {
    value.isEmpty || ObjectMetadata.mayAffectDeletion(value) && isTerminating
  }
}
