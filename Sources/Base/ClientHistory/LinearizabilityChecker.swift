internal import KeelsonPrimitives

/// Checks that a history of client operations is linearizable.
///
/// Revisions give the order of operations, so no search is needed. It remains to check that this order respects real
/// time (an operation that completed before another started comes first), and that each response matches its position.
///
/// Cost: a sort of the operations, and a search for each.
public struct LinearizabilityChecker: Sendable {
  /// What is known about writes other than the checked operations.
  public struct BackgroundWrites: Sendable {
    /// The changes of each revision, if known. With it, every response is checked exactly.
    public var history: RevisionHistory?
    /// Whether keys may disappear through lease expiry.
    public var keysCanExpire: Bool

    public init(history: RevisionHistory? = nil, keysCanExpire: Bool = false) {
      self.history = history
      self.keysCanExpire = keysCanExpire
    }
  }

  private let background: BackgroundWrites
  private var versions: [Bytes: [(revision: Revision, value: Bytes?)]] = [:]
  /// The puts with an unknown outcome, by value.
  private var openWrites: [Bytes: Int] = [:]
  private var openDeletions: Set<Bytes> = []
  private var violations: [Violation] = []

  private init(_ background: BackgroundWrites) { self.background = background }

  /// Checks operations, given in any order, and returns the first few violations.
  public static func check(
    _ operations: [ClientOperation], in background: BackgroundWrites = BackgroundWrites()
  ) -> [Violation] {
    var checker = LinearizabilityChecker(background)
    checker.collect(operations)
    checker.checkTime(operations)
    for operation in operations { checker.checkResponse(operation) }
    return checker.violations
  }

  private mutating func fail(_ property: Violation.Property, _ detail: String) {
    if violations.count < 10 { violations.append(Violation(property, detail)) }
  }

  // MARK: Collecting writes

  private mutating func collect(_ operations: [ClientOperation]) {
    var writers: [Revision: Bytes] = [:]
    for (index, operation) in operations.enumerated() {
      guard case .write(let key, let value, _) = operation.action else { continue }
      switch operation.outcome {
      case .written(let revision):
        versions[key, default: []].append((revision, value))
        if writers.updateValue(key, forKey: revision) != nil {
          fail(.linearizability, "two writes were acknowledged at revision \(revision)")
        }
      case .unknown:
        if let value { openWrites[value] = index } else { openDeletions.insert(key) }
      default: break
      }
    }
    addSeenWrites(operations)
    for key in versions.keys { versions[key]?.sort { $0.revision < $1.revision } }
  }

  /// Infers that a write with an unknown outcome was applied if a read returned its value.
  private mutating func addSeenWrites(_ operations: [ClientOperation]) {
    var seen: [Bytes: Revision] = [:]
    for operation in operations {
      guard case .read(let version?, _) = operation.outcome, openWrites[version.value] != nil
      else { continue }
      if let earlier = seen.updateValue(version.modified, forKey: version.value) {
        if earlier != version.modified {
          fail(.linearizability, "one write was seen at \(earlier) and at \(version.modified)")
        }
      } else {
        versions[operation.key, default: []].append((version.modified, version.value))
      }
    }
  }

  // MARK: Real-time order

  private mutating func checkTime(_ operations: [ClientOperation]) {
    let byBegin = operations.indices.sorted { operations[$0].begin < operations[$1].begin }
    let byEnd = operations.indices.filter { operations[$0].revision != nil }
      .sorted { operations[$0].end < operations[$1].end }
    var newest = Revision.zero
    var ended = 0
    for index in byBegin {
      let operation = operations[index]
      while ended < byEnd.count, operations[byEnd[ended]].end < operation.begin {
        newest = max(newest, operations[byEnd[ended]].revision ?? .zero)
        ended += 1
      }
      guard let revision = operation.revision ?? revisionSeen(of: operation) else { continue }
      let makesRevision = operation.isWritten || operation.revision == nil
      if makesRevision ? revision <= newest : revision < newest {
        fail(
          .linearizability, "a response at \(revision), but \(newest) was known earlier")
      }
    }
  }

  private func revisionSeen(of operation: ClientOperation) -> Revision? {
    guard case .write(let key, let value?, _) = operation.action,
      case .unknown = operation.outcome
    else { return nil }
    return versions[key]?.first { $0.value == value }?.revision
  }

  // MARK: Responses

  private mutating func checkResponse(_ operation: ClientOperation) {
    switch (operation.action, operation.outcome) {
    case (.read(let key), .read(let version, let revision)):
      checkRead(key, version, at: revision)
    case (.write(let key, let value, let guarded), .written(let revision)):
      checkWrite(key, value, at: revision)
      if let guarded { checkGuard(key, guarded, at: revision) }
    case (.write(let key, _, let guarded?), .unchanged(let revision)):
      guard let history = background.history, revision <= history.last else { return }
      if history.version(of: key, at: revision)?.modified ?? .zero == guarded {
        fail(.linearizability, "a guard that held at \(revision) was refused")
      }
    case (.write(_, let value?, _), .refused):
      if let revision = background.history?.revision(thatWrote: value) {
        fail(.linearizability, "a refused write was applied at \(revision)")
      }
    default: break
    }
  }

  private mutating func checkRead(
    _ key: Bytes, _ version: RevisionHistory.Version?, at revision: Revision
  ) {
    if let version, version.modified > revision {
      return fail(.linearizability, "a read at \(revision) saw a write of \(version.modified)")
    }
    if let history = background.history, revision > history.base, revision <= history.last {
      if history.version(of: key, at: revision) != version {
        fail(.linearizability, "a read at \(revision) is not what the history has there")
      }
      return
    }
    let known = lastKnown(key, through: revision)
    switch (known, version) {
    case (let known?, let version?):
      if version.modified < known.revision {
        fail(.linearizability, "a read at \(revision) missed the write of \(known.revision)")
      } else if known.revision == version.modified, known.value != version.value {
        fail(.linearizability, "a read at \(revision) saw another value of \(known.revision)")
      } else if known.revision < version.modified {
        fail(.linearizability, "a read at \(revision) saw an unwritten value")
      }
    case (let known?, nil):
      if known.value != nil, !canDisappear(key) {
        fail(.linearizability, "a read at \(revision) missed the write of \(known.revision)")
      }
    case (nil, .some): fail(.linearizability, "a read at \(revision) saw an unwritten value")
    case (nil, nil): break
    }
  }

  private mutating func checkWrite(_ key: Bytes, _ value: Bytes?, at revision: Revision) {
    guard let history = background.history, revision > history.base else { return }
    guard let changes = history.changes(revision) else {
      return fail(
        .durability,
        "the write acknowledged at \(revision) is lost: the history ends at \(history.last)")
    }
    if !changes.contains(RevisionHistory.Change(key: key, value: value)) {
      fail(.durability, "the write acknowledged at \(revision) is not in the history")
    }
  }

  private mutating func checkGuard(_ key: Bytes, _ guarded: Revision, at revision: Revision) {
    let before = Revision(revision.rawValue - 1)
    if let history = background.history, before > history.base, before <= history.last {
      if history.version(of: key, at: before)?.modified ?? .zero != guarded {
        fail(.linearizability, "a guard let a write through at \(revision) that it forbids")
      }
      return
    }
    guard let known = lastKnown(key, through: before) else { return }
    let isAllowed =
      guarded == .zero
      ? known.value == nil || canDisappear(key) : known.revision <= guarded
    if !isAllowed {
      fail(.linearizability, "the write at \(revision) overwrote that of \(known.revision) unseen")
    }
  }

  private func lastKnown(
    _ key: Bytes, through revision: Revision
  ) -> (revision: Revision, value: Bytes?)? {
    versions[key]?.last { $0.revision <= revision }
  }

  private func canDisappear(_ key: Bytes) -> Bool {
    background.keysCanExpire || openDeletions.contains(key)
  }
}
