internal import KeelsonPrimitives

/// A node's view of its log: the terms of all entries, an in-memory window of the latest entries, and the durable,
/// committed and applied indexes.
///
/// Invariant: `lastApplied` ≤ `handedToApply` ≤ `commitIndex`. Any of them may be past `stableIndex`.
struct RaftLog: Sendable {
  private(set) var terms: TermRuns
  /// The last durable entry.
  private(set) var stableIndex: LogIndex
  /// The highest entry known to be committed.
  private(set) var commitIndex: LogIndex
  /// The last entry that was passed to the state machine in an `apply` effect.
  var handedToApply: LogIndex
  /// The last entry that the state machine has applied.
  private(set) var lastApplied: LogIndex
  /// The indexes of the unapplied membership changes, in order.
  private(set) var unappliedMembership: [LogIndex]
  /// The entries from `windowFirst` to the end of the log, which include all that are not yet durable.
  private(set) var window: [LogEntry] = []
  private(set) var windowBytes = 0

  init(_ start: RaftNode.Start) {
    terms = start.terms
    stableIndex = start.terms.lastIndex
    commitIndex = max(start.hardState.commit, start.appliedIndex)
    handedToApply = start.appliedIndex
    lastApplied = start.appliedIndex
    unappliedMembership = start.membershipEntries.filter { $0 > start.appliedIndex }
  }

  var lastIndex: LogIndex { terms.lastIndex }
  var last: EntryID { terms.last }
  /// The last entry that is known to be committed.
  var lastCommitted: EntryID {
    guard let term = terms.term(at: commitIndex) else { return .zero }
    return EntryID(index: commitIndex, term: term)
  }
  /// The index of the first entry in memory, or `lastIndex + 1` if there is none.
  var windowFirst: LogIndex { LogIndex(lastIndex.rawValue + 1 - UInt64(window.count)) }

  /// Whether a membership change is committed but not yet applied.
  var hasCommittedMembership: Bool {
    guard let first = unappliedMembership.first else { return false }
    return first <= commitIndex
  }

  /// The index of the last membership change that is committed but not yet applied.
  var committedMembership: LogIndex? { unappliedMembership.last { $0 <= commitIndex } }

  /// Returns the entries of a range, which must be in memory.
  func entries(_ range: ClosedRange<LogIndex>) -> ArraySlice<LogEntry> {
    let first = windowFirst
    invariant(
      range.lowerBound >= first && range.upperBound <= lastIndex,
      "entries \(range) of a window from \(first) to \(lastIndex)")
    let begin = Int(range.lowerBound.rawValue - first.rawValue)
    return window[begin...begin + Int(range.upperBound.rawValue - range.lowerBound.rawValue)]
  }

  // MARK: Growing

  mutating func reserve(_ count: Int) { window.reserveCapacity(window.count + count) }

  mutating func append(_ entry: LogEntry) {
    terms.append(entry.term)
    invariant(entry.index == lastIndex, "entry \(entry.index) is appended as \(lastIndex)")
    if entry.kind == .membership { unappliedMembership.append(entry.index) }
    windowBytes += entry.payload.count
    window.append(entry)
  }

  /// Drops the entries from `index` on, which must be uncommitted.
  mutating func truncate(from index: LogIndex) {
    invariant(
      index > commitIndex, "entries from \(index) are truncated, \(commitIndex) are committed")
    let first = windowFirst
    terms.truncate(from: index)
    if index <= first {
      window.removeAll(keepingCapacity: true)
      windowBytes = 0
    } else {
      while let last = window.last, last.index >= index {
        windowBytes -= last.payload.count
        window.removeLast()
      }
    }
    while let last = unappliedMembership.last, last >= index { unappliedMembership.removeLast() }
    stableIndex = min(stableIndex, LogIndex(index.rawValue - 1))
  }

  // MARK: Progress

  mutating func stabilize(through index: LogIndex) {
    invariant(index <= lastIndex, "durable index \(index) is past the last entry \(lastIndex)")
    stableIndex = max(stableIndex, index)
  }

  mutating func commit(through index: LogIndex) {
    invariant(index <= lastIndex, "commit \(index) is past the last entry \(lastIndex)")
    commitIndex = max(commitIndex, index)
  }

  mutating func applied(through index: LogIndex) {
    invariant(index >= lastApplied, "applied went back from \(lastApplied) to \(index)")
    lastApplied = index
    while let first = unappliedMembership.first, first <= index {
      unappliedMembership.removeFirst()
    }
  }

  /// Evicts the durable entries before `index` from the window.
  ///
  /// Cost: amortized O(1), because nothing is evicted until at least half of the window can be.
  mutating func trimWindow(before index: LogIndex) {
    let end = min(index, stableIndex.next)
    let first = windowFirst
    guard end > first else { return }
    let count = Int(end.rawValue - first.rawValue)
    if count == window.count {
      window.removeAll(keepingCapacity: true)
      windowBytes = 0
    } else if count >= window.count / 2 {
      for entry in window.prefix(count) { windowBytes -= entry.payload.count }
      window.removeFirst(count)
    }
  }

  /// Records that the log was compacted up to and including `index`.
  mutating func drop(through index: LogIndex) {
    invariant(index <= lastApplied, "the log was cut at \(index), \(lastApplied) are applied")
    terms.drop(through: index)
  }

  /// Resets the log to start after an installed snapshot.
  mutating func reset(to entryID: EntryID) {
    terms = TermRuns(after: entryID)
    window.removeAll()
    windowBytes = 0
    unappliedMembership = []
    stableIndex = entryID.index
    commitIndex = entryID.index
    handedToApply = entryID.index
    lastApplied = entryID.index
  }

  /// Traps if the indexes are inconsistent.
  func checkInvariants() {
    invariant(lastApplied <= handedToApply, "applied \(lastApplied) is past \(handedToApply)")
    invariant(
      handedToApply <= commitIndex, "handed on \(handedToApply) of \(commitIndex) committed entries"
    )
    invariant(
      commitIndex <= lastIndex, "commit \(commitIndex) is past the last entry \(lastIndex)")
    invariant(
      windowFirst <= stableIndex.next,
      "the window begins at \(windowFirst), \(stableIndex) entries are durable")
  }
}
