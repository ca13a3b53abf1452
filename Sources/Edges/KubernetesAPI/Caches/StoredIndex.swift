internal import APIMachinery
internal import Authorization
internal import Environment
internal import MVCC
internal import Primitives
internal import Synchronization

/// Objects of the store by which requests are decided.
///
/// A watch tells which of them change, and only those are read. The first request that depends on them has all of them read:
/// without one there is no watch, and nothing is kept.
final class StoredIndex<Index: ObjectIndex>: Sendable {
  private enum Progress {
    /// Everything that was published has been read.
    case complete
    /// There may be more.
    case partial
    /// Older changes have to be read from the store's history first.
    case behind(WatchStream)
    /// Nobody tells of changes.
    case lost
  }

  /// Where changes come from.
  private struct Feed {
    /// Nil: nobody tells of changes.
    var stream: WatchStream?
    /// How many changes there had been when the store was at a revision. Whoever has read up to there has them all.
    var counted: (changes: Int64, revision: Revision) = (-1, .zero)
  }

  private let store: Store
  private let watches: WatchHub
  private let changes: ChangeCounter
  private let index = Mutex(Index())
  /// Held for short: event loops wait for it.
  private let feed = Mutex(Feed())
  /// Whether older changes are yet to be read: meanwhile the watch has nothing to tell, and that means nothing. Set while
  /// `feed` is held.
  private let isBehind = Atomic<Bool>(false)
  /// One at a time does what takes long.
  private let reading = Mutex<Void>(())
  /// Who waits until the index is up to date.
  let waiters = Mutex(IndexWaiters())
  /// How long it took to read all objects.
  private let readingNanoseconds = Atomic<Int64>(0)
  /// Whether the watch has something to tell.
  private let hasPendingEvents = Atomic<Bool>(true)
  /// The changes that have been counted up to here are in the index.
  private let appliedCount = Atomic<Int64>(-1)
  /// Every change up to this revision is in the index.
  private let reached = Atomic<Int64>(0)
  /// The last change that was made through this member: whoever is told of it finds it in force.
  private let written = Atomic<Int64>(0)

  /// Bytes of changes that an event loop reads at once, and how often.
  private static var shortBytes: Int { 8_192 }
  private static var shortRounds: Int { 4 }
  /// The same for other threads.
  private static var longBytes: Int { 1 << 20 }
  /// Records that are read at once.
  private static var pageRecords: Int64 { 1_000 }
  /// How often all objects are read that a compaction overtakes.
  private static var attemptsMax: Int { 3 }

  init(_ store: Store, _ watches: WatchHub) {
    self.store = store
    self.watches = watches
    changes = store.countChanges(below: Index.types.map { $0.prefix() })
  }

  /// Takes note of a change that was made through this member.
  func noteChange(at revision: Revision) {
    written.max(revision.rawValue, ordering: .sequentiallyConsistent)
  }

  // MARK: Changes

  /// Whether decisions rest on everything up to a revision, and on what was told since; false if reading that may take long.
  /// Cheap enough for an event loop.
  /// - Parameter revision: one that the store has reached; zero: the present one.
  func isUpToDate(through revision: Revision = .zero) -> Bool {
    // Watches may be told late of changes that decide nothing. Nobody waits for that.
    hasAllChanges || tryCatchUp(through: requiredRevision(through: revision))
  }

  /// Up to where whoever asks now has to know of changes. That stays as it is while he waits, however much is written.
  func requiredRevision(through revision: Revision) -> Revision {
    // What was acknowledged counts whoever has written it, and though watches may not have been told.
    revision == .zero
      ? store.currentRevision
      : max(revision, Revision(written.load(ordering: .sequentiallyConsistent)))
  }

  /// The same as `isUpToDate`, for who has found out before what is `requiredRevision`.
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

  /// Whether nothing that matters has changed since it was read.
  private var hasAllChanges: Bool { appliedCount.load(ordering: .acquiring) == changes.count }

  /// Whether everything up to a revision has been read, however much was told since.
  func covers(_ revision: Revision) -> Bool {
    hasAllChanges || reached.load(ordering: .acquiring) >= revision.rawValue
  }

  /// Reads some of the changes that the watch tells of.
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
            let value = event.record.isTombstone ? nil : event.record.value
            index.withLock { $0.update(event.record.key, value) }
          }
          hasPendingEvents.store(true, ordering: .sequentiallyConsistent)
          return .partial
        case .needsHistory:
          hasPendingEvents.store(true, ordering: .sequentiallyConsistent)
          isBehind.store(true, ordering: .releasing)
          return .behind(current)
        case .canceled:
          // Until all objects have been read again nothing may be decided by the old ones.
          hasPendingEvents.store(true, ordering: .sequentiallyConsistent)
          current.close()
          feed.stream = nil
          return .lost
        }
      }
    }
  }

  /// Finds out whether the index has all changes that were counted, now that it has those up to a revision.
  private func compareCounts(_ feed: inout Feed, through revision: Revision) {
    if feed.counted.revision <= revision {
      appliedCount.max(feed.counted.changes, ordering: .releasing)
    }
    let count = changes.count
    if feed.counted.changes == count { return }
    // A change is counted before it can be read: this revision is not older than any of them.
    feed.counted = (count, store.get([], in: 0..<0).revision)
    if feed.counted.revision <= revision { appliedCount.max(count, ordering: .releasing) }
  }

  /// Whether a revision has yet to be told to watches, and is likely to be before all objects could be read.
  /// - Parameter since: from when on that is waited for.
  func expectsWatchDelivery(of revision: Revision, since: MonotonicTime) -> Bool {
    watches.published < revision && feed.withLock { $0.stream != nil }
      && (RequestTimes.now - since).saturatingNanoseconds
        < readingNanoseconds.load(ordering: .relaxed)
  }

  /// Whether `refresh` may take longer than others should wait.
  func mayTakeLong(through revision: Revision) -> Bool {
    let readsMuch =
      isBehind.load(ordering: .acquiring) || watches.published < revision
      || feed.withLock { $0.stream == nil }
    return readsMuch && costOfAll > ReaderScheduler.longReadObjects
  }

  /// About how many objects there are.
  private var costOfAll: Int {
    Index.types.reduce(0) { $0 + store.estimatedCost(of: RangeOperation(.prefix($1.prefix()))) }
  }

  /// Whether a watch that is behind has less to read than all objects. It looks at the changes of all keys, and nobody has it go
  /// on while nothing changes that matters: it may be hours behind.
  private var isHistoryShorter: Bool {
    let cost = costOfAll
    let revisions = store.currentRevision.rawValue - reached.load(ordering: .acquiring)
    return cost > ReaderScheduler.longReadObjects && revisions <= Int64(cost)
  }

  /// Reads all that there is up to a revision, as for `isUpToDate`. It may take long, and wait for the engine, but not for
  /// watches to be told.
  /// - Throws: if the store cannot be read: who may do what must not be guessed.
  func refresh(through revision: Revision = .zero) throws(APIError) {
    try read(through: requiredRevision(through: revision))
  }

  /// The same for who has found out before what is `requiredRevision`.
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
          do throws(StoreError) { try readAll() } catch { throw .unreadableStore }
          isComplete = true
        }
      }
      if covers(revision) { return }
      // Readers see changes before watches are told of them: behind a deletion of very many keys that takes seconds.
      do throws(StoreError) { try readAll() } catch { throw .unreadableStore }
      if !covers(revision) {
        throw .unavailable("this member does not know the newest roles or pods yet; try again")
      }
    }
  }

  /// Reads all objects as of one revision, and has a watch tell of what changes from there on.
  private func readAll() throws(StoreError) {
    var attempts = 0
    while true {
      do throws(StoreError) {
        let startTime = RequestTimes.now
        // Before the objects: what changes meanwhile is told of.
        let count = changes.count
        var (index, revision) = try read()
        let stream = follow(from: revision)
        let unneeded = feed.withLock { feed in
          // The former watch may have told of more meanwhile, even if it has ended since: nothing is taken back.
          let last = Revision(reached.load(ordering: .acquiring))
          if last > revision || last == revision && feed.stream != nil {
            return stream
          }
          // The old index is let go of later, which may take long.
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
        guard case .compacted = error, attempts < Self.attemptsMax else { throw error }
      }
    }
  }

  private func read() throws(StoreError) -> (Index, Revision) {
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
        for record in found.records { index.update(record.key, record.value) }
        keys = found.more ? found.records.last.map { KeyRange($0.key + [0], end: next.end) } : nil
      }
    }
    return (index, revision)
  }

  /// Nil if no watch can be had: then the next request has all of them read again.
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

  /// Asks what was read so far.
  func query<Output>(_ body: (Index) -> Output) -> Output { index.withLock { body($0) } }
}

/// The roles and bindings of the store, as requests are held to them.
typealias StoredRBACIndex = StoredIndex<RBACIndex>

extension StoredRBACIndex: Authorizer {
  func allows(_ request: AuthorizationAttributes, to requester: UserInfo) -> Bool {
    query { $0.allows(request, to: requester) }
  }

  func reason(for request: AuthorizationAttributes, of requester: UserInfo) -> String {
    query { $0.reason(for: request, of: requester) }
  }

  func rules(
    for requester: UserInfo, in namespace: String
  ) -> (rules: [PolicyRule], problem: String) {
    query { $0.rules(for: requester, in: namespace) }
  }

  func rules(ofRole name: String, in namespace: String) -> [PolicyRule]? {
    query { $0.rules(ofRole: name, in: namespace) }
  }
}

/// What is on the nodes of the store, as the requests of kubelets are held to it.
typealias StoredNodeIndex = StoredIndex<NodeIndex>

extension StoredNodeIndex: NodeRelations {
  func isNeeded(_ key: Bytes, by node: String) -> Bool { query { $0.isNeeded(key, by: node) } }
}
