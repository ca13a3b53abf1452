internal import DequeModule
public import KeelsonPrimitives

public struct WatchRequest: Hashable, Sendable {
  /// The keys to watch. A range whose end is not after its key is rejected.
  public var keys: KeyRange
  /// The first revision to deliver, which may be in the future. 0 means the revision after the current one.
  public var startRevision: Revision = .zero
  public var noPut = false
  public var noDelete = false
  /// Whether events include the previous version (`prev_kv`).
  public var previous = false
  /// Whether to send progress notifications while the watch is idle.
  public var progressNotify = false
  /// Whether to split responses that are larger than `StoreLimits.watchFragmentBytes`.
  public var fragment = false
  /// The client-chosen watch ID. If 0, the stream assigns one.
  public var watchID: Int64 = 0

  public init(_ keys: KeyRange) { self.keys = keys }
}

public enum WatchCreationResult: Hashable, Sendable {
  /// The watch was created. `revision` is the store's current revision, for the response header.
  case created(watchID: Int64, revision: Revision)
  /// The watch was rejected. As in etcd, the response has `created` and `canceled` set, watch ID -1 and the reason.
  case refused(reason: String, revision: Revision)
}

public enum WatchOutput: Sendable {
  /// Nothing to send. `onReady` is called when there is more.
  case none
  /// Events of one watch, in whole transactions unless `isFragment` is set, in which case the rest follows immediately.
  /// With this output, or with the last of its fragments, the watch has been sent every event up to `revision`.
  case events(watchID: Int64, revision: Revision, events: [WatchEvent], isFragment: Bool)
  /// Every event up to `revision` has been sent for this watch or, with ID -1, for all watches of the stream.
  case progress(watchID: Int64, revision: Revision)
  /// The watch was canceled because its unsent events are no longer available. `revision` is the store's current one.
  case canceled(
    watchID: Int64, revision: Revision, compactRevision: Revision, reason: String)
  /// Nothing to send until older events are read: call `readHistory` on a thread that may block. `onReady` may still
  /// fire for other watches, and `next` may return this case again until the read has started.
  case needsHistory
}

public struct WatchStatistics: Hashable, Sendable {
  public var streams = 0
  public var watches = 0
  /// The number of unsynced watches, which must catch up before they receive new events.
  public var slowWatches = 0
  /// The number of unsent events, counted once for each watch.
  public var pendingEvents = 0
  /// The number of events delivered to clients, counted once for each watch.
  public var deliveredEvents: UInt64 = 0
  /// The number of history reads from the engine.
  public var historyReads: UInt64 = 0
  /// The number of catch-up reads that were served from the recent records.
  public var recentReads: UInt64 = 0
  /// The number of times a watch fell behind because its stream was pulled too slowly.
  public var fallenBehind: UInt64 = 0
  /// The number of watches that were canceled because their events were compacted.
  public var compactedWatches: UInt64 = 0

  public init() {}

  /// Adds all counters of `other` except `streams`.
  mutating func add(_ other: WatchStatistics) {
    watches += other.watches
    slowWatches += other.slowWatches
    pendingEvents += other.pendingEvents
    deliveredEvents += other.deliveredEvents
    historyReads += other.historyReads
    recentReads += other.recentReads
    fallenBehind += other.fallenBehind
    compactedWatches += other.compactedWatches
  }
}
