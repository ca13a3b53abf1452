internal import DequeModule
internal import KeelsonPrimitives

/// Identifies a watch within its stream. The generation distinguishes watches that reuse a slot.
struct WatchHandle: Hashable, Sendable {
  var slot: Int32
  var generation: UInt32
}

/// Identifies a watch within its hub.
struct WatchReference: Sendable {
  let stream: WatchStream
  let handle: WatchHandle
}

struct Watch: Sendable {
  enum Phase: Sendable {
    /// The watch is being registered. New events are not queued, and only advance `target`.
    case starting
    /// The watch is notified of every event, and its unsent events are in `queue`.
    case synced
    /// The watch missed events and is catching up from history. New events are not queued, and only advance `target`.
    case behind
  }

  var isLive = false
  /// The number of times the slot has been reused.
  var generation: UInt32 = 0
  /// The watch ID on the wire.
  var id: Int64 = 0
  var request = WatchRequest(KeyRange([]))
  /// The handle of the watch's registration in `WatchHub`. Nil until it is registered.
  var token: WatchMatcher<WatchReference>.Token?
  var phase = Phase.starting
  /// The first requested revision.
  var first = Revision(.max)
  /// The revision at which catch-up resumes. Earlier events were already sent, read or filtered out.
  var next = Revision.zero
  /// The highest revision that an unsynced watch was notified of. It must catch up this far to become synced.
  var target = Revision.zero
  /// The positions of the unsent events in the store's recent records.
  var queue = Deque<SubRevision>()
  /// Events that were read during catch-up. They are sent before `queue`.
  var fetched = Deque<WatchEvent>()
  /// The revision up to which the client has all events once `fetched` has been sent.
  var fetchedThrough = Revision.zero
  /// Whether the watch is in the stream's list of watches that have events to send.
  var isListedReady = false
  /// Whether the watch is in the stream's list of unsynced watches.
  var isListedBehind = false
  /// Whether anything was sent since the last round of progress notifications.
  var hasSentEvents = false
  /// Whether the watch is in the stream's list of watches that are due a progress notification.
  var isListedIdle = false

  /// Returns whether the watch's filters accept an event.
  func wants(isTombstone: Bool) -> Bool {
    isTombstone ? !request.noDelete : !request.noPut
  }
}

struct WatchLimits: Sendable {
  /// The maximum number of watches on a stream. More are rejected.
  var watches = StoreLimits.watchesPerStream
  /// The base number of event positions, of 16 bytes each, that a stream may queue. At the limit, a watch falls behind.
  var pendingEvents = 8192
  /// The additional event positions that a stream may queue for each of its watches.
  var pendingEventsPerWatch = 16
  /// The maximum work per `publish` call, counted in events plus matching watches. It blocks writes for about 2 ms.
  var publicationSteps = 16_384
  /// The maximum number of events to move while holding the stream lock or on the client's thread. `readHistory` moves
  /// larger amounts in batches.
  var movedAtOnce = 4_096
  /// The maximum number of events in one catch-up read.
  var sliceEvents = 1024
  /// The target size of one catch-up read. Its number of events is estimated from the previous read.
  var sliceBytes = 1024 * 1024
  /// The number of catch-up reads that one `readHistory` call makes before it yields.
  var slicesPerRead = 64
  /// The maximum number of unsynced watches that `next` catches up inline. With more, `readHistory` does it.
  var inlineWatches = 256
  /// The number of a watch's queued events that are looked up in the store at once.
  var lookup = 256
  /// The maximum size of a response fragment, for watches that requested fragmentation.
  var fragmentBytes = StoreLimits.watchFragmentBytes
  #if DEBUG || PLANTED_BUGS
    /// A deliberate bug that drops some events, which tests must detect.
    var dropsEvents = false
  #endif
}
