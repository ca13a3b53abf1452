public import KeelsonPrimitives

/// Checks that a watch client receives every event exactly once and in order, and that no progress notification runs
/// ahead of the events, even across reconnections to different members.
public struct WatchChecker: Sendable {
  public private(set) var events = 0
  /// The last revision whose events have all been received.
  public private(set) var last: Revision
  private let from: Bytes
  private let end: Bytes?
  /// The number of events received so far for the revision after `last`.
  private var partial = 0

  /// Checks a watch on the keys in `from..<end`, starting after a revision. A nil `end` means no upper bound.
  public init(after revision: Revision, from: Bytes = [], end: Bytes? = nil) {
    last = revision
    self.from = from
    self.end = end
  }

  /// Checks a received event, and returns a violation if it is not the expected one.
  public mutating func take(
    _ change: RevisionHistory.Change, at revision: Revision, in history: RevisionHistory
  ) -> Violation? {
    events += 1
    guard revision > last else {
      return Violation(.watch, "an event of \(revision) came again, or late, behind \(last)")
    }
    while last.next < revision {
      let missing = wanted(last.next, history).count - partial
      if missing > 0 {
        return Violation(
          .watch, "an event of \(revision) came, and \(missing) of \(last.next) did not")
      }
      advance()
    }
    let expected = wanted(revision, history)
    guard expected.indices.contains(partial), expected[partial] == change else {
      return Violation(.watch, "the event of \(revision) is not what the history has there")
    }
    partial += 1
    if partial == expected.count { advance() }
    return nil
  }

  /// Checks a progress notification, which claims that every event up to a revision has been sent.
  public mutating func take(
    progressAt revision: Revision, in history: RevisionHistory
  ) -> Violation? {
    if revision > history.last {
      return Violation(.watch, "told to be at \(revision), the history ends at \(history.last)")
    }
    while last < revision {
      if wanted(last.next, history).count > partial {
        return Violation(.watch, "told to be at \(revision), events of \(last.next) are missing")
      }
      advance()
    }
    return nil
  }

  /// Handles a reconnection. The new stream starts after `last`, so a partly received revision is sent again.
  public mutating func reconnect() { partial = 0 }

  /// Handles a relist after a compaction: the client continues after the revision of its list.
  public mutating func begin(after revision: Revision) {
    last = revision
    partial = 0
  }

  private mutating func advance() {
    last = last.next
    partial = 0
  }

  private func wanted(
    _ revision: Revision, _ history: RevisionHistory
  ) -> [RevisionHistory.Change] {
    guard let changes = history.changes(revision) else { return [] }
    if from.isEmpty, end == nil { return changes }
    return changes.filter { change in
      !isOrdered(change.key, before: from) && end.map { isOrdered(change.key, before: $0) } ?? true
    }
  }
}
