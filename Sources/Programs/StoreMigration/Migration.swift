package import KeelsonClient
internal import KeelsonCommandRuntime
package import KeelsonPrimitives

/// Migrates the contents of a running store to another store.
///
/// Used from one task. Progress is derived by comparing the stores, so a migration can be restarted at any time.
package final class Migration {
  /// The target size of a page read from either store.
  package static let pageBytes = 2 << 20
  /// The approximate size of a transaction on the destination, below any server's request limit.
  package static let transactionBytes = 1 << 20
  /// How long to retry while the destination is unavailable.
  private static let retryTimeout = Duration.seconds(60)
  /// The maximum number of attempts if the source keeps compacting the revision being copied.
  private static let attemptsMax = 20

  let source: StoreClient
  let destination: StoreClient
  let operationsMax: Int
  let progress = MigrationProgress()
  /// The last revision of the source that has been applied to the destination.
  private(set) var position = Revision.zero
  /// Whether the destination may already have keys, which must then be compared.
  private var reconciles = false
  private(set) var reserved = ReservedKeys()

  package init(source: StoreClient, destination: StoreClient, operationsMax: Int) {
    self.source = source
    self.destination = destination
    self.operationsMax = operationsMax
  }

  /// Checks both stores, and rejects a non-empty destination unless `overwrites` is set.
  package func prepare(overwrites: Bool) async throws {
    let (there, here) = (try await count(source), try await count(destination))
    if there.header.cluster == here.header.cluster { try await checkStoresDiffer() }
    let held = here.count - (try await count(destination, .prefix(ReservedKeys.prefix)).count)
    guard overwrites || held <= 0 else {
      throw Failure(
        .error,
        "the destination holds \(held) keys: give --overwrite to make it the same as the source, "
          + "which deletes keys that the source does not have")
    }
    reconciles = overwrites
    progress.log(
      "source: revision \(there.header.revision), \(there.count) keys; "
        + "destination: revision \(here.header.revision), \(here.count) keys")
    progress.expect(keys: there.count)
    reserved = try await ReservedKeys(source: source, destination: destination)
    var request = RangeRequest(.prefix(ReservedKeys.prefix))
    request.keysOnly = true
    let skipped = try await source.range(request).records.count { reserved.contains($0.key) }
    if skipped > 0 {
      progress.log("not copied: \(skipped) keys of the source under /keelson/, which is reserved")
    }
    if let warning = reserved.warning { progress.log(warning) }
  }

  /// Throws if both clients reach one store. It can have many addresses, and two stores can have one
  /// cluster ID, so only a write can tell.
  private func checkStoresDiffer() async throws {
    let lease = LeaseID(.random(in: 1 ... .max))
    _ = try await destination.grantLease(seconds: 60, lease: lease)
    let isShared = try await source.timeToLive(of: lease).exists
    try await destination.revokeLease(lease)
    if isShared {
      throw Failure.badArguments(
        "the source is the destination: name the destination with --endpoints")
    }
  }

  private func count(_ store: StoreClient, _ keys: KeySelection = .all) async throws(KeelsonError)
    -> RangeResponse
  {
    var request = RangeRequest(keys)
    request.countOnly = true
    return try await store.range(request)
  }

  func sourceRevision() async throws(KeelsonError) -> Revision {
    try await count(source).header.revision
  }

  // MARK: The copy

  /// Makes the destination equal to the source at one revision. If the source compacts that revision during the copy,
  /// restarts at a later one and writes only the differences.
  package func synchronize() async throws {
    for _ in 0..<Self.attemptsMax {
      do {
        try await copyAll()
        return
      } catch let error as KeelsonError where error.code == .compacted {
        progress.log(
          "the source has compacted its revision \(position) away: comparing with a later one")
        reconciles = true
      }
    }
    throw Failure(
      .error,
      "the source compacts its history faster than it can be copied: have it compact less often")
  }

  private func copyAll() async throws {
    var pages = StorePages(source, bytes: Self.pageBytes)
    progress.beginCopy()
    while let page = try await pages.next() {
      position = pages.revision
      var changes: [Operation] = []
      if reconciles {
        changes = try await page.differences(in: destination)
      } else {
        changes = page.records.map { .put(PutRequest($0.key, $0.value)) }
      }
      try await write(changes)
      progress.copied(keys: page.records.count, bytes: page.byteCount)
    }
    position = pages.revision
    // The destination now has keys, so a restarted copy must compare them.
    reconciles = true
    progress.endCopy(at: position)
  }

  /// Writes unordered changes of distinct keys, in transactions of the maximum size. Skips reserved keys.
  func write(_ changes: [Operation]) async throws {
    let allowed = changes.filter { !reserved.areChanged(by: $0) }
    for part in allowed.split(countMax: operationsMax, bytesMax: Self.transactionBytes) {
      var transaction = Transaction()
      transaction.success = part
      try await commit(transaction)
    }
  }

  /// Commits with retries. The transaction must be idempotent: unconditional puts and deletions.
  func commit(_ transaction: Transaction) async throws {
    var transaction = transaction
    // The source has admitted these values, whatever budgets are copied along with them.
    transaction.purpose = .maintenance
    let deadline = ContinuousClock.now + Self.retryTimeout
    while true {
      do throws(KeelsonError) {
        try await destination.commit(transaction)
        return
      } catch {
        let transientCodes: Set<KeelsonError.Code> = [
          .unavailable, .connectionFailed, .deadlineExceeded,
        ]
        guard transientCodes.contains(error.code), ContinuousClock.now < deadline else {
          throw Failure(
            .error,
            "the destination rejected a write: \(error.message); when it has recovered, run the"
              + " command with --overwrite to resume")
        }
        try await Task.sleep(for: .milliseconds(500))
      }
    }
  }

  // MARK: The changes after the copy

  /// Replicates the source's changes until `isDone` returns true. It is called with the current position after each
  /// watch response, and twice a second when idle.
  ///
  /// If the source has compacted the next revision, the stores are compared again.
  package func follow(until isDone: (Revision) async throws -> Bool) async throws {
    while true {
      do {
        try await followOnce(until: isDone)
        return
      } catch let error as KeelsonError where error.code == .compacted {
        progress.log(
          "the source has compacted its revision \(position) away: comparing with a later one")
        try await synchronize()
      }
    }
  }

  private func followOnce(until isDone: (Revision) async throws -> Bool) async throws {
    // The watch runs in its own task, so that this loop can time out while the source is idle.
    let queue = ResponseQueue()
    let request = WatchRequest(.all, startRevision: Revision(position.rawValue + 1))
    let responses = source.watch(request)
    let watching = Task {
      do {
        for try await response in responses { await queue.put(response) }
        await queue.end(with: nil)
      } catch {
        await queue.end(with: error)
      }
    }
    defer { watching.cancel() }
    while true {
      switch try await queue.take(waiting: .milliseconds(500)) {
      case .response(let response): try await apply(response)
      case .nothing: break
      case .end: return
      }
      progress.followed(to: position)
      if try await isDone(position) { return }
    }
  }

  /// Writes a response's changes. Consecutive revisions share a transaction as long as no key repeats.
  private func apply(_ response: WatchResponse) async throws {
    var batch = ChangeBatch(operationsMax: operationsMax, bytesMax: Self.transactionBytes)
    for change in RevisionChange.all(in: response) {
      if !batch.canAdd(change) {
        try await write(&batch)
      }
      batch.add(change)
    }
    try await write(&batch)
    progress.count(events: response.events.count)
  }

  private func write(_ batch: inout ChangeBatch) async throws {
    guard let last = batch.lastRevision else { return }
    try await write(batch.operations)
    position = last
    batch.removeAll()
  }
}

extension Operation {
  var byteCount: Int {
    switch self {
    case .put(let put): put.key.count + put.value.count + 32
    case .delete(let deletion): deletion.keys.key.count + deletion.keys.rangeEnd.count + 32
    case .range, .transaction: 64
    }
  }
}

extension [Operation] {
  /// Returns parts that each fit into a transaction. A larger operation is a part of its own.
  package func split(countMax: Int, bytesMax: Int) -> [[Operation]] {
    var parts: [[Operation]] = []
    var bytes = 0
    for operation in self {
      let fits = parts.last.map { $0.count < countMax && bytes + operation.byteCount <= bytesMax }
      if fits != true {
        parts.append([])
        bytes = 0
      }
      parts[parts.count - 1].append(operation)
      bytes += operation.byteCount
    }
    return parts
  }
}
