public import KeelsonPrimitives
internal import Synchronization

/// Distributes a store's events to watches.
///
/// Only the store holds the events. A stream queues the positions of its unsent events, up to a limit. If a stream is
/// pulled too slowly, its watches fall behind and later catch up from the store's recent records or its history.
///
/// Lock order: the stream's, then the store's. The hub's lock is never held together with either.
public final class WatchHub: Sendable {
  struct State: Sendable {
    var matcher = WatchMatcher<WatchReference>()
    var streams: [WatchStream?] = []
    var freeIndices: [Int] = []
    /// The streams that wait for a revision to be published before they can report progress.
    var awaitingProgress: [WatchStream] = []
    /// The next event to publish, if the last `publish` call stopped early.
    var position: SubRevision?
    /// The streams that have queued some events of a transaction, and must wait until the rest is published.
    var unfinished: [WatchStream] = []
    /// The accumulated statistics of closed streams.
    var past = WatchStatistics()
    var lastRound: UInt64?
  }

  let source: any WatchSource
  let bounds: WatchLimits
  private let progressInterval: UInt64
  private let publishedRevision: Atomic<Int64>
  private let state = Mutex(State())

  /// Creates a hub. From now on, `publish` must be called for every new revision.
  public convenience init(source: any WatchSource, progressInterval: Duration = .seconds(600)) {
    self.init(source: source, progressInterval: progressInterval, bounds: WatchLimits())
  }

  #if DEBUG || PLANTED_BUGS
    /// Creates a hub with a deliberate bug that tests must detect.
    package convenience init(source: any WatchSource, plantedBug: PlantedBug?) {
      var bounds = WatchLimits()
      bounds.dropsEvents = plantedBug == .droppedWatchEvent
      self.init(source: source, progressInterval: .seconds(600), bounds: bounds)
    }
  #endif

  init(source: any WatchSource, progressInterval: Duration, bounds: WatchLimits) {
    self.source = source
    self.bounds = bounds
    let (seconds, attoseconds) = progressInterval.components
    let nanoseconds = max(0, seconds).multipliedReportingOverflow(by: 1_000_000_000)
    self.progressInterval =
      nanoseconds.overflow
      ? .max : UInt64(nanoseconds.partialValue) + UInt64(max(0, attoseconds) / 1_000_000_000)
    let complete = source.completeRevision
    publishedRevision = Atomic(complete.rawValue)
    source.notePublished(through: complete)
  }

  /// The revision up to which every event has been queued for the matching watches.
  public var published: Revision { Revision(publishedRevision.load(ordering: .acquiring)) }

  /// Opens a stream. After `next` returns `.none` or `.needsHistory`, `onReady` is called once when more output is
  /// available, from any thread and with no lock held.
  ///
  /// - Parameter group: the group of the thread that serves this client. If given, `onReady` is called on that thread,
  ///   and `next` must be too.
  public func openStream(
    in group: WatchGroup? = nil, onReady: @escaping @Sendable () -> Void
  ) -> WatchStream {
    state.withLock { state in
      let hubIndex = state.freeIndices.popLast() ?? state.streams.count
      if hubIndex == state.streams.count { state.streams.append(nil) }
      let stream = WatchStream(hub: self, hubIndex: hubIndex, group: group, onReady: onReady)
      state.streams[hubIndex] = stream
      return stream
    }
  }

  /// Closes all streams. Required at shutdown, because streams and their hub retain each other.
  public func close() {
    let streams = state.withLock { state in
      state.awaitingProgress = []
      state.unfinished = []
      return state.streams.compactMap { $0 }
    }
    for stream in streams { stream.close() }
    source.notePublished(through: Revision(.max))
  }

  /// Triggers progress notifications for idle watches once per `progressInterval`, however often it is called. `now` is
  /// a monotonic time in nanoseconds.
  public func tick(now: UInt64) {
    let streams = state.withLock { state -> [WatchStream] in
      guard let last = state.lastRound else {
        state.lastRound = now
        return []
      }
      guard now >= last, now - last >= progressInterval else { return [] }
      state.lastRound = now
      return state.streams.compactMap { $0 }
    }
    for stream in streams { stream.reportIdleWatches() }
  }

  /// The statistics of the hub and all its streams. Cost: one lock per stream.
  public var statistics: WatchStatistics {
    let (streams, past) = state.withLock { ($0.streams.compactMap { $0 }, $0.past) }
    var sum = past
    sum.streams = streams.count
    for stream in streams { sum.add(stream.statistics) }
    return sum
  }

  // MARK: For streams

  /// Subscribes a watch to the events in a range.
  func register(_ range: KeyRange, in partition: WatchPartition? = nil, _ target: WatchReference)
    -> WatchMatcher<WatchReference>.Token
  {
    state.withLock { $0.matcher.insert(range, partition, target) }
  }

  /// Removes registrations in small batches, so that `publish` never waits long for the lock.
  func unregister(_ tokens: [WatchMatcher<WatchReference>.Token]) {
    var rest = tokens[...]
    while !rest.isEmpty {
      let some = rest.prefix(256)
      state.withLock { state in
        for token in some { state.matcher.remove(token) }
      }
      rest = rest.dropFirst(some.count)
    }
  }

  /// Registers a stream that has a pending progress request, which is rechecked after each `publish`.
  func awaitProgress(_ stream: WatchStream) {
    state.withLock { $0.awaitingProgress.append(stream) }
  }

  /// Removes a closed stream, and adds its statistics to the totals.
  func forget(hubIndex: Int, statistics: WatchStatistics) {
    state.withLock { state in
      state.past.add(statistics)
      state.streams[hubIndex] = nil
      state.freeIndices.append(hubIndex)
    }
  }

  // MARK: Publication

  /// The backlog, in revisions, from which `publish` ignores its work limit, except inside a very large transaction.
  /// Otherwise the backlog would grow without bound when writes outpace publication.
  private static let revisionsBehind: Int64 = 1_024
  /// The number of events from which `publish` may stop inside a transaction, however large its backlog.
  private static let longTransaction: Int64 = 4_096

  /// Publishes the events up to `revision`. Returns false if it stopped early and must be called again. Call it from
  /// one thread at a time, after the revision is visible to readers, and without holding a store lock.
  ///
  /// Cost: one search and a few classifications per event, and tens of nanoseconds per matching watch. One call does about
  /// `WatchLimits.publicationSteps` of these.
  @discardableResult
  public func publish(through revision: Revision) -> Bool {
    let last = published
    guard last < revision else { return true }
    var (position, touched) = takeUnfinished(after: last)
    let previouslyTouched = touched.count
    var stepsLeft = bounds.publicationSteps
    while let next = position {
      if stepsLeft <= 0 {
        guard revision.rawValue - next.main.rawValue >= Self.revisionsBehind,
          next.sub < Self.longTransaction
        else { break }
        stepsLeft = bounds.publicationSteps
      }
      let wanted = 1_024
      guard let events = source.recentEvents(from: next, through: revision, maxEvents: wanted)
      else {
        touched += fallBehind(from: next.main, through: revision)
        position = nil
        break
      }
      let count = notify(events, &stepsLeft, &touched)
      if count < events.count {
        position = events[count].revision
      } else if count < wanted {
        position = nil
      } else {
        let last = events[count - 1].revision
        position = SubRevision(main: last.main, sub: last.sub + 1)
      }
    }
    let isWithinTransaction = position.map { $0.sub > 0 } ?? false
    if let position {
      state.withLock { [touched] state in
        state.position = position
        if isWithinTransaction { state.unfinished = touched }
      }
    }
    let reached = position.map { Revision($0.main.rawValue - 1) } ?? revision
    if reached > last {
      publishedRevision.store(reached.rawValue, ordering: .releasing)
      source.notePublished(through: reached)
    }
    // Streams that already had part of the transaction are woken again once it is complete.
    var groups: [WatchGroup] = []
    for stream in touched[(reached > last ? 0 : previouslyTouched)...] {
      if let group = stream.endPublication(isFinished: !isWithinTransaction) {
        groups.append(group)
      }
    }
    for group in groups { group.wake() }
    if reached > last { wakeStreamsAwaitingProgress(reached) }
    return position == nil
  }

  /// Returns the revision of the next event to publish (nil if there are no watches), and the streams that have already
  /// queued earlier events of the same transaction.
  private func takeUnfinished(after last: Revision) -> (SubRevision?, [WatchStream]) {
    state.withLock { state in
      defer { (state.position, state.unfinished) = (nil, []) }
      let next = state.position ?? SubRevision(main: last.next, sub: 0)
      return (state.matcher.isEmpty ? nil : next, state.unfinished)
    }
  }

  /// Queues events for the matching watches and adds their streams to `touched`. Returns how many events were processed
  /// within the work limit.
  private func notify(
    _ events: [WatchEvent], _ stepsLeft: inout Int, _ touched: inout [WatchStream]
  ) -> Int {
    var matches: [WatchMatch] = []
    var index = 0
    while index < events.count, stepsLeft > 0 {
      matches.removeAll(keepingCapacity: true)
      let first = index
      state.withLock { state in
        while index < events.count, matches.count < 4096,
          index - first + matches.count < stepsLeft
        {
          let record = events[index].record
          let (revision, isTombstone) = (record.revision, record.isTombstone)
          #if DEBUG || PLANTED_BUGS
            if bounds.dropsEvents, revision.main.rawValue % 16 == 0 {
              index += 1
              continue
            }
          #endif
          stepsLeft -= state.matcher.forEach(interestedIn: events[index]) {
            matches.append(
              WatchMatch(target: $0, position: revision, isTombstone: isTombstone))
          }
          index += 1
        }
      }
      stepsLeft -= index - first + matches.count
      var start = 0
      while start < matches.count {
        let stream = matches[start].target.stream
        var end = start + 1
        while end < matches.count, matches[end].target.stream === stream { end += 1 }
        if stream.notify(matches[start..<end]) { touched.append(stream) }
        start = end
      }
    }
    return index
  }

  /// Makes every watch catch up from history, because the events to publish did not fit in the recent records.
  private func fallBehind(from: Revision, through revision: Revision) -> [WatchStream] {
    let streams = state.withLock { $0.streams.compactMap { $0 } }
    return streams.filter { $0.fallBehind(from: from, through: revision) }
  }

  private func wakeStreamsAwaitingProgress(_ revision: Revision) {
    let waiting = state.withLock { state in
      let waiting = state.awaitingProgress
      state.awaitingProgress = []
      return waiting
    }
    if waiting.isEmpty { return }
    let rest = waiting.filter { $0.checkProgress(published: revision) }
    state.withLock { $0.awaitingProgress += rest }
  }
}

/// One event for one watch.
struct WatchMatch: Sendable {
  var target: WatchReference
  var position: SubRevision
  var isTombstone: Bool
}
