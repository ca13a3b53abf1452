internal import KeelsonKubernetesRuntime
package import KeelsonMVCC
package import KeelsonPrimitives
internal import Synchronization

/// Remembers at which revisions each partition of a resource changed, so that a resumed watch reads only those.
///
/// Without it, each kubelet that reconnects would read all the changes of the cluster that it has missed.
package final class ChangeJournals: Sendable {
  package struct Scope: Hashable, Sendable {
    /// The key prefix of a resource.
    package let prefix: Bytes
    package let classifier: ObjectClassifier

    package init(prefix: Bytes, classifier: ObjectClassifier) {
      self.prefix = prefix
      self.classifier = classifier
    }
  }

  /// The events of a watch, which are complete up to a revision.
  package typealias Backlog = (events: [WatchEvent], through: Revision)

  /// The changes after `start`, up to `end`.
  private struct Journal {
    var start: Revision
    var end: Revision
    /// The revisions by partition, in no order. Those under nil may belong to any partition.
    var revisions: [Bytes?: [Revision]] = [:]
    var byteCount = 0

    /// Adds the changes of an interval. Returns false if they cannot be read, or do not fit.
    mutating func read(after first: Revision, through last: Revision, _ scope: Scope) -> Bool {
      var position = first
      while position < last {
        guard let slice = scope.classifier.store.raw.events(from: position.next, through: last)
        else { return false }
        for event in slice.events where event.record.isBelow(scope.prefix) {
          let values: [Bytes?]? = scope.classifier.partitions(of: event)
          for value in values ?? [nil] {
            byteCount += revisions[value] == nil ? 128 + (value?.count ?? 0) : 16
            revisions[value, default: []].append(event.revision.main)
          }
        }
        guard byteCount <= KubernetesLimits.changeJournalBytes else { return false }
        position = slice.through
      }
      (start, end) = (min(start, first), max(end, last))
      return true
    }
  }

  /// Each journal has its own lock, which is held while it reads the history, so that concurrent watches share one read.
  private final class Entry: Sendable {
    let scope: Scope
    let journal = Mutex<Journal?>(nil)

    init(_ scope: Scope) { self.scope = scope }
  }

  /// The number of missed revisions for which a journal is used. Fewer are cheap to read, and more would hold a lock for
  /// seconds.
  package static let missedRevisions: ClosedRange<Int64> = 64...250_000
  /// The maximum number and size of the events in a backlog.
  private static let backlogEvents = 1_024
  private static let backlogBytes = 4 * ChunkLimits.bytes

  /// The journals, least recently used first.
  private let entries = Mutex<[Entry]>([])

  package init() {}

  /// Returns a superset of the events in a range and in one of the partitions `values`, or nil if the watch must read the
  /// history itself. May block on disk I/O.
  package func backlog(
    of keys: KeyRange, in values: Set<Bytes>, _ scope: Scope, after first: Revision
  )
    -> Backlog?
  {
    let store = scope.classifier.store.raw
    let last = store.completeRevision
    guard first < last, first >= store.compactedRevision,
      let revisions = revisions(of: values, scope, after: first, through: last),
      revisions.count <= Self.backlogEvents
    else { return nil }
    var events: [WatchEvent] = []
    var byteCount = 0
    for revision in revisions.sorted() {
      guard let slice = store.events(from: revision, through: revision) else { return nil }
      for event in slice.events where keys.contains(event.record.key) {
        events.append(event)
        byteCount += event.encodedByteCount
      }
      guard events.count <= Self.backlogEvents, byteCount <= Self.backlogBytes else { return nil }
    }
    return (events, last)
  }

  private func revisions(
    of values: Set<Bytes>, _ scope: Scope, after first: Revision, through last: Revision
  ) -> Set<Revision>? {
    entry(for: scope).journal.withLock { stored in
      // After a failure, the next watch starts a new journal, without the old changes.
      var journal =
        stored.take().flatMap { $0.end >= first ? $0 : nil } ?? Journal(start: first, end: first)
      guard journal.read(after: first, through: journal.start, scope),
        journal.read(after: journal.end, through: last, scope)
      else { return nil }
      stored = journal
      let partitions: [Bytes?] = Array(values) + [nil]
      return Set(
        partitions.flatMap { journal.revisions[$0] ?? [] }.filter { $0 > first && $0 <= last })
    }
  }

  private func entry(for scope: Scope) -> Entry {
    entries.withLock { entries in
      let entry =
        entries.lastIndex { $0.scope == scope }.map { entries.remove(at: $0) } ?? Entry(scope)
      if entries.count == KubernetesLimits.changeJournals { entries.removeFirst() }
      entries.append(entry)
      return entry
    }
  }
}

extension Store {
  /// Reads the next events of an interval. Returns nil after a compaction, and for a very large transaction.
  fileprivate func events(from first: Revision, through last: Revision) -> WatchEventSlice? {
    let slice = try? historyEvents(from: first, through: last, maxEvents: 1_024, longest: 8_192)
    return slice.flatMap { $0.through >= first ? $0 : nil }
  }
}
