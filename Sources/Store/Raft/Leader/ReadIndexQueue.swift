internal import KeelsonPrimitives

/// A leader's pending reads. Each waits for a heartbeat round that started after it arrived (section 6.4 of Ongaro's
/// dissertation).
struct ReadIndexQueue: Sendable {
  enum Reader: Sendable {
    case local(ReadID)
    case remote(MemberID, ReadContext)
  }

  /// The reads that arrived after the current heartbeat round started, and wait for the next one.
  private(set) var waiting: [Reader] = []
  /// The reads that the current heartbeat round confirms.
  private var current: [Reader] = []
  /// The number of the current or last heartbeat round.
  private(set) var number = HeartbeatRound(rawValue: 0)
  /// The commit index when the current heartbeat round started.
  private(set) var index = LogIndex.zero
  /// Whether a heartbeat round is awaiting responses from a quorum.
  private(set) var isInProgress = false

  var count: Int { waiting.count + current.count }

  mutating func add(_ reader: Reader) { waiting.append(reader) }

  /// Starts the next heartbeat round for all waiting reads.
  mutating func begin(at commit: LogIndex) {
    swap(&waiting, &current)
    number = HeartbeatRound(rawValue: number.rawValue + 1)
    index = commit
    isInProgress = true
  }

  /// Finishes the current heartbeat round, and returns the reads that may be served at `index`.
  mutating func confirm() -> [Reader] {
    isInProgress = false
    defer { current.removeAll(keepingCapacity: true) }
    return current
  }

  /// Removes all reads, and returns those that were not forwarded by a follower.
  mutating func removeAllLocal() -> [ReadID] {
    if count == 0 { return [] }
    let reads = (current + waiting).compactMap { reader in
      if case .local(let read) = reader { read } else { nil }
    }
    self = ReadIndexQueue()
    return reads
  }
}

/// A follower's pending reads, batched into ReadIndex requests to the leader.
struct ForwardedReads: Sendable {
  /// The ID of the current ReadIndex request. IDs differ across restarts.
  private(set) var context: ReadContext
  /// The reads that the current ReadIndex request covers.
  private(set) var requested: [ReadID] = []
  /// The reads that arrived after the current ReadIndex request was sent, and wait for the next one.
  private(set) var waiting: [ReadID] = []
  /// The number of ticks since the current ReadIndex request was first sent.
  var age = 0

  init(first: UInt64) { context = ReadContext(rawValue: first) }

  var count: Int { requested.count + waiting.count }
  var isInProgress: Bool { !requested.isEmpty }

  mutating func add(_ read: ReadID) { waiting.append(read) }

  /// Starts the next ReadIndex request for all waiting reads.
  mutating func begin() {
    swap(&waiting, &requested)
    context = ReadContext(rawValue: context.rawValue &+ 1)
    age = 0
  }

  /// Finishes the current ReadIndex request, and returns the reads that it covers.
  mutating func confirm() -> [ReadID] {
    defer { requested.removeAll(keepingCapacity: true) }
    return requested
  }

  mutating func removeAll() -> [ReadID] {
    if count == 0 { return [] }
    defer {
      requested.removeAll()
      waiting.removeAll()
    }
    return requested + waiting
  }
}
