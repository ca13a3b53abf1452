import KeelsonPrimitives
import KeelsonStoredObjects
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonObjectRecovery
@testable import KeelsonRegistry
@testable import KeelsonSerialization

/// A cluster with real controllers that remembers its writes and their authors.
final class RecordedCluster: WritableObjectStore, RecordHistory, @unchecked Sendable {
  var cluster: ControlledCluster
  /// Without them it is like a mirror's copy.
  var recordsAuthors = true
  /// The limit of an etcd, which has no batches. Nil for a store that has them.
  var operationsMax: Int?
  /// Runs before the next commit, like a concurrent writer.
  var beforeCommit: (() throws -> Void)?
  /// Stands in for the controllers while a recovery waits.
  var duringPause: (() throws -> Void)?
  /// Throwaway objects are not counted.
  private(set) var commitCount = 0
  /// The keys that were last written with a lease.
  private(set) var leasedKeys: Set<Bytes> = []
  /// The goal of the last plan, and the revision at which it was found.
  private var searched: (RecoveryGoal, Revision)?
  /// All other writes are those of controllers.
  private var authors: [Revision: ChangeAuthor] = [:]

  init(_ cluster: ControlledCluster) { self.cluster = cluster }

  var revision: Revision { Revision(cluster.store.revision) }

  /// Makes a user's requests, and lets the controllers settle.
  @discardableResult
  func act<Result>(as user: ByteString, _ body: (inout ControlledCluster) throws -> Result) throws
    -> Result
  {
    let result = try attribute(to: user, body)
    try cluster.settle(seconds: 30)
    return result
  }

  /// Makes a user's requests, and gives the controllers no time.
  func attribute<Result>(
    to user: ByteString, _ body: (inout ControlledCluster) throws -> Result
  ) rethrows -> Result {
    let first = cluster.store.revision + 1
    defer {
      for number in first..<cluster.store.revision + 1 {
        authors[Revision(number)] = ChangeAuthor(user: user)
      }
    }
    return try body(&cluster)
  }

  // MARK: Undoing

  func plan(
    after start: Revision, _ selection: WriteSelection,
    _ adjust: (inout RecoveryGoal) -> Void = { _ in }
  )
    async throws -> RecoveryPlan
  {
    let log = try await WriteLog(after: start, of: self)
    var goal = UndoSearch(selection, in: log, served: try await table()).goal
    adjust(&goal)
    return try await plan(towards: goal)
  }

  func plan(towards goal: RecoveryGoal) async throws -> RecoveryPlan {
    searched = (goal, revision)
    return try await replan(goal)
  }

  private func replan(_ goal: RecoveryGoal) async throws -> RecoveryPlan {
    let live = try await LiveState(for: goal, in: self, self) { _ in false }
    return RecoveryPlan(from: live, to: goal)
  }

  /// Runs the last plan. The controllers act whenever it waits.
  func execute(_ plan: inout RecoveryPlan) async throws {
    let (goal, revision) = try #require(searched)
    var execution = RecoveryExecution(
      of: plan, towards: goal, after: revision, in: live, planner: replan)
    defer { plan = execution.outcome }
    try await execution.run()
  }

  var live: LiveCluster {
    LiveCluster(store: self, history: self) { [self] in
      cluster.stamp
    } pause: { [self] duration in
      if let duringPause { return try duringPause() }
      if duration < .seconds(1) {
        _ = try cluster.step()
      } else {
        try cluster.settle(seconds: 30)
      }
    }
  }

  // MARK: The store

  func record(_ key: Bytes, revision: Revision) -> StoredRecord? { cluster.store.records[key] }

  func records(prefix: Bytes, from key: Bytes, limit: Int, revision: Revision) throws(StoreFailure)
    -> RecordPage
  {
    try cluster.store.records(prefix: prefix, from: key, limit: limit)
  }

  func records(at keys: [Bytes]) -> [StoredRecord] {
    records(at: keys, revision: nil) { _ in true }
  }

  func transactionOperations(upTo count: Int, probing key: Bytes) -> Int {
    min(count, operationsMax ?? count)
  }

  func commit(_ transaction: RecordTransaction) throws(StoreFailure) -> WriteOutcome {
    if transaction.isBatch, operationsMax != nil {
      var failure = StoreFailure("the server has no atomic batches", isFinal: true)
      failure.isRequestTooLarge = true
      throw failure
    }
    guard transaction.lease == .none else { return commit(leased: transaction) }
    let concurrentWrite = beforeCommit.take()
    do { try concurrentWrite?() } catch {
      throw StoreFailure("\(String(describing: error))", isFinal: true)
    }

    let holds = transaction.conditions.allSatisfy { key, state in
      switch state {
      case .changed(let revision): (cluster.store.records[key]?.modRevision ?? .zero) == revision
      case .holding(let value): cluster.store.records[key]?.value == value
      }
    }
    guard holds else { return .conflict(cluster.store.records[transaction.conditions[0].key]) }

    commitCount += 1
    attribute(to: "undoer") { cluster in
      for (key, value) in transaction.writes {
        cluster.store.put(key, value)
      }
      cluster.store.readKinds()
    }
    return .written(revision)
  }

  func grantLease(seconds: Int64) -> LeaseID? { LeaseID(1) }

  private func commit(leased transaction: RecordTransaction) -> WriteOutcome {
    for (key, value) in transaction.writes {
      cluster.store.put(key, value)
      leasedKeys.insert(key)
    }
    return .written(revision)
  }

  // MARK: The history

  private static func covers(_ selector: Bytes, _ key: Bytes) -> Bool {
    selector.last == UInt8(ascii: "/") ? key.starts(with: selector) : key == selector
  }

  private func versions(of keys: [Bytes]) -> [StoredRecord] {
    cluster.store.history.filter { version in keys.contains { Self.covers($0, version.key) } }
  }

  private func author(of record: StoredRecord) -> ChangeAuthor? {
    recordsAuthors ? authors[record.modRevision] ?? ChangeAuthor(builtIn: "controller") : nil
  }

  func reach() -> HistoryReach { HistoryReach(oldest: .zero, cause: .start) }

  func revision(at moment: PastMoment) -> Revision? {
    if case .revision(let revision) = moment { revision } else { nil }
  }

  func forEachVersion(of keys: [Bytes], _ body: (RecordVersion) throws -> Void) throws -> Revision {
    for record in versions(of: keys) {
      try body(RecordVersion(record, number: 1, isCompacted: false, author: author(of: record)))
    }
    return .zero
  }

  func forEachChange(
    below prefix: Bytes, in revisions: ClosedRange<Revision>, _ body: (StoredRecord) -> Void
  ) {
    versions(of: [prefix]).filter { revisions.contains($0.modRevision) }.forEach(body)
  }

  func forEachWrite(
    of keys: [Bytes], after start: Revision, through last: Revision?,
    where isWanted: (StoredRecord) -> Bool, body: (StoredRecord, ChangeAuthor?) throws -> Void
  ) throws -> Revision {
    let end = min(revision, last ?? revision)
    for record in versions(of: keys)
    where record.modRevision > start && record.modRevision <= end && isWanted(record) {
      try body(record, author(of: record))
    }
    return end
  }

  func records(at keys: [Bytes], revision: Revision?, where isWanted: (StoredRecord) -> Bool)
    -> [StoredRecord]
  {
    let store = cluster.store
    guard let revision else {
      return keys.flatMap { key in
        guard key.last == UInt8(ascii: "/") else { return store.records[key].map { [$0] } ?? [] }
        return (try? store.records(prefix: key, from: key, limit: 10_000).records) ?? []
      }.filter(isWanted)
    }
    let earlier = versions(of: keys).filter { $0.modRevision <= revision }
    return Dictionary(earlier.map { ($0.key, $0) }) { $1 }.values.filter {
      !$0.value.isEmpty && isWanted($0)
    }
  }
}

extension RecoveryPlan {
  /// The steps that do or refuse something, as the commands print them.
  var lines: [ByteString] {
    steps.compactMap { step in
      switch step.action {
      case .create: "+ \(step.title)"
      case .overwrite: "~ \(step.title)"
      case .delete: "- \(step.title)"
      case .conflict: "! \(step.title)"
      case .keep, .unchanged: nil
      }
    }
  }

  var conflicts: [RecoveryConflict] {
    steps.compactMap { if case .conflict(let conflict) = $0.action { conflict } else { nil } }
  }
}

extension WriteSelection {
  init(author: ByteString) {
    self.init()
    self.author = author
  }
}
