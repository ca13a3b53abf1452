public import KeelsonPrimitives

/// The term of every entry in a log, without the entries: terms never decrease along a log, so a few
/// runs describe millions of entries.
///
/// Cost: `term(at:)` looks at the last run first; elsewhere it is a binary search over the runs.
public struct TermRuns: Hashable, Sendable {
  private struct Run: Hashable, Sendable {
    var first: LogIndex
    var term: Term
  }

  /// The entry before the first one in the log.
  public private(set) var base: EntryID
  public private(set) var lastIndex: LogIndex
  private var runs: [Run] = []

  /// Creates an empty log that starts after `base`.
  public init(after base: EntryID = .zero) {
    self.base = base
    lastIndex = base.index
  }

  public var last: EntryID { EntryID(index: lastIndex, term: runs.last?.term ?? base.term) }

  /// Adds the next entry.
  public mutating func append(_ term: Term) {
    invariant(term >= last.term, "an entry of term \(term) after one of term \(last.term)")
    lastIndex = lastIndex.next
    if runs.isEmpty || runs[runs.count - 1].term != term {
      runs.append(Run(first: lastIndex, term: term))
    }
  }

  /// Returns the term of an entry in the log or just before it (`base`), or nil for any other index.
  public func term(at index: LogIndex) -> Term? {
    if index > lastIndex || index < base.index { return nil }
    guard let slot = slot(of: index) else { return base.term }
    return runs[slot].term
  }

  /// Returns whether this entry is in the log, or is the one just before it (`base`).
  public func contains(_ entryID: EntryID) -> Bool { term(at: entryID.index) == entryID.term }

  /// Drops the entries from `index` on.
  mutating func truncate(from index: LogIndex) {
    invariant(index > base.index, "a truncation from \(index) of a log after \(base)")
    if index > lastIndex { return }
    while let run = runs.last, run.first >= index { runs.removeLast() }
    lastIndex = LogIndex(index.rawValue - 1)
  }

  /// Drops the entries up to and including `index`.
  mutating func drop(through index: LogIndex) {
    guard index > base.index, let term = term(at: index) else { return }
    let slot = slot(of: index)
    base = EntryID(index: index, term: term)
    if index == lastIndex {
      runs.removeAll()
    } else if let slot {
      runs.removeFirst(slot)
      runs[0].first = max(runs[0].first, index.next)
      // Remove the first run if all of its entries were dropped.
      if runs.count > 1, runs[1].first == runs[0].first { runs.removeFirst() }
    }
  }

  /// Returns the last entry at or before `index` whose term is at most `term`, or the base if there is none. That is
  /// the last point at which this log can match one that has `term` at `index`.
  func lastEntry(through index: LogIndex, ofTermAtMost term: Term) -> EntryID {
    var through = min(index, lastIndex)
    var slot = slot(of: through)
    while let run = slot, run >= 0 {
      if runs[run].term <= term { return EntryID(index: through, term: runs[run].term) }
      through = LogIndex(runs[run].first.rawValue - 1)
      slot = run - 1
    }
    return base
  }

  /// Returns the position of the run that contains an entry, or nil at or before the base.
  private func slot(of index: LogIndex) -> Int? {
    if let last = runs.last, last.first <= index { return runs.count - 1 }
    let next = runs.indices.partitioningIndex { runs[$0].first > index }
    return next == 0 ? nil : next - 1
  }
}
