package import KeelsonAPIMachinery
package import KeelsonAuthorization
internal import KeelsonEncoding
internal import KeelsonEnvironment
package import KeelsonKubernetesRuntime
package import KeelsonMVCC
internal import KeelsonMember
package import KeelsonPrimitives
internal import Synchronization

/// An in-memory index of the stored objects that authorization depends on.
///
/// The first request that needs the index loads all objects, and a watch then keeps it current. Until then it costs no
/// watch and no memory.
package final class StoredIndex<Index: ObjectIndex>: Sendable {
  private enum Progress {
    /// All published events were applied.
    case complete
    /// More events may be pending.
    case partial
    /// Older events must be read from the store's history first.
    case behind(WatchStream)
    /// The watch was cancelled or never started, so a full load is needed.
    case lost
  }

  private struct Feed {
    /// The watch that keeps the index current, if any.
    var stream: WatchStream?
    /// A sampled count of changes to the indexed keys, and a revision that includes all those changes.
    var counted: (changes: Int64, revision: Revision) = (-1, .zero)
  }

  private let store: DecryptingStore
  private let watches: WatchHub
  private let changes: ChangeCounter
  private let index = Mutex(Index())
  /// The watch state. Hold the lock only briefly, because event loops wait for it.
  private let feed = Mutex(Feed())
  /// Whether events must still be read from history, so that the index is stale even if the watch is idle. Set while
  /// `feed` is locked.
  private let isBehind = Atomic<Bool>(false)
  /// Serializes the loads and history reads that may block.
  private let reading = Mutex<Void>(())
  let waiters = Mutex(IndexWaiters())
  /// The duration of the last full load.
  private let readingNanoseconds = Atomic<Int64>(0)
  private let hasPendingEvents = Atomic<Bool>(true)
  /// The number of changes to the indexed keys, as counted by `changes`, that the index includes.
  private let appliedCount = Atomic<Int64>(-1)
  /// The revision up to which the index includes every change.
  private let reached = Atomic<Int64>(0)
  /// The revision of this member's last write to an indexed object. Authorization must see it once it is acknowledged.
  private let written = Atomic<Int64>(0)

  /// The maximum size in bytes of an event batch, and the maximum number of batches, that an event loop applies at
  /// once.
  private static var shortBytes: Int { 8_192 }
  private static var shortRounds: Int { 4 }
  /// The size in bytes of an event batch on a reader thread.
  private static var longBytes: Int { 1 << 20 }
  private static var pageRecords: Int64 { 1_000 }
  /// The maximum number of attempts at a full load, which a compaction can interrupt.
  private static var attemptsMax: Int { 3 }

  package init(_ store: DecryptingStore, _ watches: WatchHub) {
    self.store = store
    self.watches = watches
    changes = store.raw.countChanges(below: Index.types.map { $0.prefix() })
  }

  /// Records a write through this member to one of the indexed resources.
  package func noteChange(at revision: Revision) {
    written.max(revision.rawValue, ordering: .sequentiallyConsistent)
  }

  // MARK: Changes

  /// Returns whether the index includes `revision` and all delivered events, and false if catching up could be slow.
  /// Cheap enough for an event loop.
  /// - Parameter revision: a revision that the store has reached, or zero for the current one.
  package func isUpToDate(through revision: Revision = .zero) -> Bool {
    // If no indexed key has changed, a lagging watch does not matter.
    hasAllChanges || tryCatchUp(through: requiredRevision(through: revision))
  }

  /// Returns the revision that a request must see. It is fixed when the wait starts, so later writes cannot prolong the
  /// wait.
  func requiredRevision(through revision: Revision) -> Revision {
    // Every acknowledged write counts, through any member, even if the watch has not delivered it.
    revision == .zero
      ? store.raw.currentRevision
      : max(revision, Revision(written.load(ordering: .sequentiallyConsistent)))
  }

  /// Returns whether the index includes a revision from `requiredRevision`, after applying a few pending events.
  func tryCatchUp(through revision: Revision) -> Bool {
    if hasAllChanges { return true }
    if covers(revision), !hasPendingEvents.load(ordering: .acquiring) { return true }
    for _ in 0..<Self.shortRounds {
      switch applyEvents(Self.shortBytes) {
      case .complete: return covers(revision)
      case .partial: continue
      case .behind, .lost: return false
      }
    }
    return false
  }

  /// Whether no indexed key has changed since the index was updated.
  private var hasAllChanges: Bool { appliedCount.load(ordering: .acquiring) == changes.count }

  /// Returns whether the index includes `revision`, even if later events are pending.
  func covers(_ revision: Revision) -> Bool {
    hasAllChanges || reached.load(ordering: .acquiring) >= revision.rawValue
  }

  /// Applies one batch of watch events.
  private func applyEvents(_ bytesMax: Int) -> Progress {
    feed.withLock { feed in
      guard let current = feed.stream else { return .lost }
      if isBehind.load(ordering: .acquiring) { return .behind(current) }
      let published = watches.published
      hasPendingEvents.store(false, ordering: .sequentiallyConsistent)
      while true {
        switch current.next(maxBytes: bytesMax) {
        case .none:
          reached.max(published.rawValue, ordering: .releasing)
          compareCounts(&feed, through: published)
          return .complete
        case .progress: continue
        case .events(_, _, let events, _):
          for event in events {
            // A full load can wait for a KMS plugin, and reports the error.
            guard let record = try? store.decrypted(event.record, mayBlock: false) else {
              return drop(&feed)
            }
            index.withLock { $0.load(record) }
          }
          hasPendingEvents.store(true, ordering: .sequentiallyConsistent)
          return .partial
        case .needsHistory:
          hasPendingEvents.store(true, ordering: .sequentiallyConsistent)
          isBehind.store(true, ordering: .releasing)
          return .behind(current)
        case .canceled: return drop(&feed)
        }
      }
    }
  }

  /// Closes the watch. The stale index must not be used for decisions until it is reloaded.
  private func drop(_ feed: inout Feed) -> Progress {
    hasPendingEvents.store(true, ordering: .sequentiallyConsistent)
    feed.stream.take()?.close()
    return .lost
  }

  /// Updates the number of key changes that the index is known to include, given that it now includes `revision`.
  private func compareCounts(_ feed: inout Feed, through revision: Revision) {
    if feed.counted.revision <= revision {
      appliedCount.max(feed.counted.changes, ordering: .releasing)
    }
    let count = changes.count
    if feed.counted.changes == count { return }
    // A change is counted before it is visible, so this revision includes all counted changes.
    feed.counted = (count, store.raw.get([], in: 0..<0).revision)
    if feed.counted.revision <= revision { appliedCount.max(count, ordering: .releasing) }
  }

  /// Returns whether to keep waiting for the watch to deliver `revision`. The wait is limited to a full load's
  /// duration.
  /// - Parameter since: the start of the wait.
  func expectsWatchDelivery(of revision: Revision, since: MonotonicTime) -> Bool {
    watches.published < revision && feed.withLock { $0.stream != nil }
      && (RequestTimes.now - since).saturatingNanoseconds
        < readingNanoseconds.load(ordering: .relaxed)
  }

  /// Returns whether `refresh` may scan so many objects that it should be queued separately from fast reads.
  func mayTakeLong(through revision: Revision) -> Bool {
    let readsMuch =
      isBehind.load(ordering: .acquiring) || watches.published < revision
      || feed.withLock { $0.stream == nil }
    return readsMuch && costOfAll > SizeThreshold.longReadObjects
  }

  /// The approximate number of indexed objects.
  private var costOfAll: Int {
    Index.types.reduce(0) { $0 + store.raw.estimatedCost(of: RangeOperation(.prefix($1.prefix()))) }
  }

  /// Whether replaying history is cheaper than a full load. A replay scans the changes to all keys, and the watch may
  /// be hours behind, because it is not polled while no indexed key changes.
  private var isHistoryShorter: Bool {
    let cost = costOfAll
    let revisions = store.raw.currentRevision.rawValue - reached.load(ordering: .acquiring)
    return cost > SizeThreshold.longReadObjects && revisions <= Int64(cost)
  }

  /// Updates the index up to `revision`, as defined by `isUpToDate`. May be slow and block on disk I/O, but never
  /// waits for watch delivery.
  /// - Throws: if the store cannot be read. Authorization must not guess.
  package func refresh(through revision: Revision = .zero) throws(APIError) {
    try read(through: requiredRevision(through: revision))
  }

  /// Updates the index up to a revision from `requiredRevision`. May block on disk I/O.
  func read(through revision: Revision) throws(APIError) {
    try reading.withLock { (_) throws(APIError) in
      if hasAllChanges { return }
      var isComplete = false
      while !isComplete {
        switch applyEvents(Self.longBytes) {
        case .complete: isComplete = true
        case .partial: continue
        case .behind(let stream):
          if isHistoryShorter {
            stream.readHistory()
          } else {
            feed.withLock { $0.stream = nil }
            stream.close()
          }
          isBehind.store(false, ordering: .releasing)
        case .lost:
          try readAll()
          isComplete = true
        }
      }
      if covers(revision) { return }
      // The watch has not delivered the revision, and can lag by seconds after a very large deletion, so reload.
      try readAll()
      if !covers(revision) {
        throw .unavailable("this member's authorization index is not up to date yet; try again")
      }
    }
  }

  /// Loads all objects at one revision, and starts a watch from there.
  private func readAll() throws(APIError) {
    var attempts = 0
    while true {
      do throws(APIError) {
        let startTime = RequestTimes.now
        // Read the change counter first, so that concurrent changes are not marked as applied.
        let count = changes.count
        var (index, revision) = try read()
        let stream = follow(from: revision)
        let unneeded = feed.withLock { feed in
          // Discard this load if the previous watch has advanced further, because the index must never move backwards.
          let last = Revision(reached.load(ordering: .acquiring))
          if last > revision || last == revision && feed.stream != nil {
            return stream
          }
          // Swap, so that the slow release of the old index happens outside the locks.
          self.index.withLock { swap(&$0, &index) }
          isBehind.store(false, ordering: .releasing)
          hasPendingEvents.store(true, ordering: .sequentiallyConsistent)
          reached.max(revision.rawValue, ordering: .releasing)
          appliedCount.max(count, ordering: .releasing)
          defer { feed.stream = stream }
          return feed.stream
        }
        unneeded?.close()
        readingNanoseconds.store(
          (RequestTimes.now - startTime).saturatingNanoseconds, ordering: .relaxed)
        return
      } catch {
        attempts += 1
        guard error == .expiredList, attempts < Self.attemptsMax else { throw error }
      }
    }
  }

  private func read() throws(APIError) -> (Index, Revision) {
    var index = Index()
    var revision = Revision.zero
    for type in Index.types {
      var keys: KeyRange? = .prefix(type.prefix())
      while let next = keys {
        var range = RangeOperation(next)
        range.limit = Self.pageRecords
        range.revision = revision
        let found = try store.range(range)
        if revision == .zero { revision = found.revision }
        for record in found.records { index.load(record) }
        keys = found.more ? found.records.last.map { KeyRange($0.key + [0], end: next.end) } : nil
      }
    }
    index.didLoad(at: revision)
    return (index, revision)
  }

  /// Opens a watch after `revision`. If that fails, returns nil, and the next request reloads all objects.
  private func follow(from revision: Revision) -> WatchStream? {
    let stream = watches.openStream { [weak self] in
      self?.hasPendingEvents.store(true, ordering: .sequentiallyConsistent)
    }
    for type in Index.types {
      var request = WatchRequest(.prefix(type.prefix()))
      request.startRevision = revision.next
      if case .refused = stream.create(request) {
        stream.close()
        return nil
      }
    }
    return stream
  }

  /// Reads the index in its present state, without catching up.
  package func query<Output>(_ body: (Index) -> Output) -> Output { index.withLock { body($0) } }
}

extension ObjectIndex {
  /// These indexes only grant permissions, so it is safe to omit an object that is skipped.
  fileprivate mutating func load(_ record: Record) {
    let (key, value) = (record.key, record.isTombstone ? nil : record.value)
    willUpdate(at: record.revision.main)
    _ = CrashGuard.load.run(for: key) { update(key, value) }
  }
}

/// The stored roles and bindings that RBAC authorizes with.
package typealias StoredRBACIndex = StoredIndex<RBACIndex>

extension StoredRBACIndex: Authorizer {
  package func allows(_ request: AuthorizationAttributes, to requester: UserInfo) -> Bool {
    query { $0.allows(request, to: requester) }
  }

  package func reason(for request: AuthorizationAttributes, of requester: UserInfo) -> ByteString {
    query { $0.reason(for: request, of: requester) }
  }

  package func rules(
    for requester: UserInfo, in namespace: ByteString
  ) -> (rules: [PolicyRule], resolutionError: ByteString) {
    query { $0.rules(for: requester, in: namespace) }
  }

  package func rules(ofRole name: ByteString, in namespace: ByteString) -> [PolicyRule]? {
    query { $0.rules(ofRole: name, in: namespace) }
  }
}

/// The node graph that the Node authorizer uses: the objects that each node's pods reference.
package typealias StoredNodeIndex = StoredIndex<NodeIndex>

extension StoredNodeIndex: NodeGraph {
  package func isReferenced(_ key: Bytes, by node: ByteString) -> Bool {
    query { $0.isReferenced(key, by: node) }
  }
}
