internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonRaft

/// The writes of this member's clients that another leader decides: those that it forwarded, and
/// those that were in its log when it stepped down.
struct UndecidedWrites {
  struct Write {
    var id: RequestID
    /// The term of the leader that got the write. It can enter the log only in that term.
    var term: Term
    /// The write's entry, if this member appended it. A forwarded write has an envelope instead.
    var entry: EntryID?
    var deadline: MonotonicTime
  }

  private var writes: [UInt64: Write] = [:]
  private var numbers: [EntryID: UInt64] = [:]
  private var next: UInt64

  /// `seed` differs between restarts, so numbers are not reused.
  init(seed: UInt64) { next = seed }

  var count: Int { writes.count }

  /// Adds a write, and returns its number.
  @discardableResult
  mutating func add(_ write: Write) -> UInt64 {
    next &+= 1
    writes[next] = write
    if let entry = write.entry { numbers[entry] = next }
    return next
  }

  /// Removes a write. Returns nil if it was already completed.
  mutating func remove(_ number: UInt64) -> Write? {
    let write = writes.removeValue(forKey: number)
    if let entry = write?.entry { numbers[entry] = nil }
    return write
  }

  /// Removes the write that a log entry holds, if `member` is waiting for it.
  mutating func remove(_ entry: LogEntry, of member: MemberID) -> Write? {
    if writes.isEmpty { return nil }
    if let envelope = Envelope.of(entry.payload) {
      return envelope.origin == member ? remove(envelope.number) : nil
    }
    return numbers[EntryID(index: entry.index, term: entry.term)].flatMap { remove($0) }
  }

  /// Removes the writes that satisfy a predicate, and returns them in arrival order.
  mutating func remove(where isGone: (Write) -> Bool) -> [Write] {
    if writes.isEmpty { return [] }
    let gone = writes.filter { isGone($0.value) }.keys
    return gone.sorted { next &- $0 > next &- $1 }.compactMap { remove($0) }
  }
}
