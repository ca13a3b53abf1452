internal import DequeModule
internal import KeelsonMemory
internal import KeelsonPrimitives

/// A stream's watches and their pending output. All methods require the stream lock.
struct WatchStreamState: Sendable {
  /// The state of the background read for unsynced watches.
  enum HistoryRead: Sendable { case idle, requested, reading }

  /// The memory for the next read of history, after a read has found too little.
  enum MemoryWait: Sendable {
    case none, waiting
    case granted(MemoryReservation)

    var isWaiting: Bool { if case .waiting = self { true } else { false } }

    mutating func take() -> MemoryReservation? {
      guard case .granted(let memory) = self else { return nil }
      self = .none
      return memory
    }
  }

  /// A server-side cancellation that has yet to be reported to the client.
  struct Cancellation: Sendable {
    var id: Int64
    var compactRevision: Revision
    var reason: String
  }

  /// The unsent remainder of a fragmented response.
  struct OpenFragments: Sendable {
    var id: Int64
    var revision: Revision
    var events: ArraySlice<WatchEvent>
  }

  /// A large response that was built outside the stream lock.
  struct LongResponse: Sendable {
    var handle: WatchHandle
    var revision: Revision
    var events: [WatchEvent]
  }

  /// The state of the response for a very large transaction. Until it is sent, its watch sends nothing else.
  enum LongResponseState: Sendable {
    case none
    /// The response is waiting for `readHistory` to build it.
    case wanted(WatchHandle)
    /// `readHistory` is building the response.
    case inProgress(WatchHandle)
    case made(LongResponse)
  }

  let bounds: WatchLimits
  /// The watches, in reusable slots. Mutate them in place: a copy would copy their queues.
  var slots: [Watch] = []
  var freeSlots: [Int32] = []
  var slotOfID: [Int64: Int32] = [:]
  var nextID: Int64 = 0

  var ready = Deque<WatchHandle>()
  var behind: [WatchHandle] = []
  var idle = Deque<WatchHandle>()
  var cancellations = Deque<Cancellation>()
  var fragments: OpenFragments?
  var longResponse = LongResponseState.none
  /// Registrations to remove from the hub once the lock is released.
  var released: [WatchMatcher<WatchReference>.Token] = []

  /// The revision that a requested progress notification must reach, if one was requested.
  var requestedProgress: Revision?
  /// An upper bound on the start revisions of all watches.
  var highestFirst = Revision.zero
  var isWaitingForProgress = false
  /// The highest revision sent. Catch-up can run ahead of the published revision, and progress must never go backwards.
  var sentThrough = Revision.zero

  var history = HistoryRead.idle
  var memoryWait = MemoryWait.none
  /// The index of watches by key range from the last catch-up read, if the next read can reuse it.
  var interests: Interests?
  /// The number of events for the next catch-up read.
  var sliceLength: Int
  /// Whether the client has found no more output, and waits for `onReady`.
  var isArmed = true
  /// Whether the hub has queued anything on this stream for the revisions that it is publishing.
  var isTouched = false
  var isClosed = false
  var pendingPositions = 0
  var statistics = WatchStatistics()

  init(bounds: WatchLimits) {
    self.bounds = bounds
    sliceLength = min(128, bounds.sliceEvents)
  }

  /// Returns the slot of a watch, or nil if it no longer exists.
  func live(_ handle: WatchHandle) -> Int? {
    let slot = Int(handle.slot)
    guard slot < slots.count, slots[slot].isLive, slots[slot].generation == handle.generation
    else { return nil }
    return slot
  }

  func handle(of slot: Int) -> WatchHandle {
    WatchHandle(slot: Int32(slot), generation: slots[slot].generation)
  }

  /// Returns whether the client must be woken, and marks it as awake.
  mutating func takeWake() -> Bool {
    defer { isArmed = false }
    return isArmed && !isClosed
  }

  /// If there is nothing more to send, marks the client as waiting to be woken and returns true.
  mutating func armIfDone() -> Bool {
    guard ready.isEmpty, behind.isEmpty, cancellations.isEmpty, idle.isEmpty, fragments == nil,
      requestedProgress == nil, hasNoLongResponse
    else { return false }
    isArmed = true
    return true
  }

  // MARK: Watch lifecycle

  /// Allocates a slot and an ID for a new watch.
  mutating func reserve(_ request: WatchRequest) -> Result<WatchHandle, WatchCreationError> {
    if isClosed { return .failure(.closed) }
    guard slotOfID.count < bounds.watches else { return .failure(.tooMany(bounds.watches)) }
    var id = request.watchID
    if id == 0 {
      while slotOfID[nextID] != nil { nextID += 1 }
      id = nextID
      nextID += 1
    } else if slotOfID[id] != nil {
      return .failure(.duplicate)
    }
    let slot: Int
    if let free = freeSlots.popLast() {
      slot = Int(free)
    } else {
      slot = slots.count
      slots.append(Watch())
    }
    slots[slot].isLive = true
    slots[slot].id = id
    slots[slot].request = request
    slotOfID[id] = Int32(slot)
    highestFirst = Revision(.max)
    statistics.watches += 1
    return .success(handle(of: slot))
  }

  /// Starts a registered watch and returns its ID, or nil if it was canceled in the meantime. `current` and `complete`
  /// are the store's revisions read after the registration, so the watch is notified of every later event.
  mutating func start(
    _ handle: WatchHandle, token: WatchMatcher<WatchReference>.Token, current: Revision,
    complete: Revision, compacted: Revision
  ) -> Int64? {
    guard let slot = live(handle) else { return nil }
    let id = slots[slot].id
    let requested = slots[slot].request.startRevision
    let first = requested == .zero ? current.next : max(requested, Revision(1))
    slots[slot].token = token
    slots[slot].first = first
    slots[slot].next = first
    // Before the first compaction, report the compacted revision as -1. To clients, 0 would mean that the watch was not
    // compacted.
    let floor = compacted == .zero ? Revision(-1) : compacted
    if requested != .zero, requested < floor {
      cancelCompacted(slot, at: floor)
    } else if first > complete, slots[slot].target < first {
      slots[slot].phase = .synced
    } else {
      slots[slot].target = max(complete, slots[slot].target)
      listBehind(slot)
    }
    return id
  }

  /// Removes a watch and discards its pending output.
  mutating func remove(_ slot: Int) {
    let id = slots[slot].id
    let queued = slots[slot].queue.count
    pendingPositions -= queued
    statistics.pendingEvents -= queued + slots[slot].fetched.count
    statistics.watches -= 1
    if slots[slot].phase == .behind { statistics.slowWatches -= 1 }
    if let token = slots[slot].token { released.append(token) }
    if let open = fragments, open.id == id {
      statistics.pendingEvents -= open.events.count
      fragments = nil
    }
    dropLongResponse(to: handle(of: slot))
    let generation = slots[slot].generation &+ 1
    slots[slot] = Watch()
    slots[slot].generation = generation
    freeSlots.append(Int32(slot))
    slotOfID[id] = nil
    pruneLists()
  }

  /// Cancels a watch whose next event has been compacted, and notifies the client.
  mutating func cancelCompacted(_ slot: Int, at floor: Revision) {
    cancel(slot, compactRevision: floor, reason: "")
    statistics.compactedWatches += 1
  }

  /// Cancels a watch, and queues the reason for the client.
  mutating func cancel(_ slot: Int, compactRevision: Revision, reason: String) {
    let id = slots[slot].id
    remove(slot)
    cancellations.append(
      Cancellation(id: id, compactRevision: compactRevision, reason: reason))
  }

  /// Prunes removed watches from the lists, which would otherwise grow if the client does not pull.
  private mutating func pruneLists() {
    let bound = 2 * slotOfID.count + 64
    if ready.count > bound { ready = ready.filter { live($0) != nil } }
    if idle.count > bound { idle = idle.filter { live($0) != nil } }
    if behind.count > bound { pruneBehind() }
  }

  // MARK: Events

  /// Handles an event in a watch's range.
  mutating func notify(_ handle: WatchHandle, _ position: SubRevision, isTombstone: Bool) {
    guard let slot = live(handle) else { return }
    guard slots[slot].wants(isTombstone: isTombstone), position.main >= slots[slot].next else {
      return
    }
    guard slots[slot].phase == .synced else {
      slots[slot].target = max(slots[slot].target, position.main)
      return
    }
    isTouched = true
    let bound = bounds.pendingEvents + bounds.pendingEventsPerWatch * slotOfID.count
    guard pendingPositions < bound else {
      fallBehind(slot, firstMissed: position.main, target: position.main)
      return
    }
    slots[slot].queue.append(position)
    pendingPositions += 1
    statistics.pendingEvents += 1
    listReady(slot)
  }

  /// Drops a synced watch's queue. The watch catches up from its first queued event, or else from `firstMissed`, to at
  /// least `target`.
  mutating func fallBehind(_ slot: Int, firstMissed: Revision, target: Revision) {
    let queued = slots[slot].queue.count
    let first = slots[slot].queue.first?.main ?? firstMissed
    slots[slot].next = max(slots[slot].next, first)
    slots[slot].target = max(target, slots[slot].queue.last?.main ?? .zero)
    slots[slot].queue = []
    pendingPositions -= queued
    statistics.pendingEvents -= queued
    statistics.fallenBehind += 1
    listBehind(slot)
  }

  /// Makes every watch catch up on `revision...target`, which could not be published.
  mutating func fallBehind(from revision: Revision, through target: Revision) {
    for slot in slots.indices where slots[slot].isLive {
      if slots[slot].phase != .synced {
        slots[slot].target = max(slots[slot].target, target)
      } else if slots[slot].next <= target {
        fallBehind(slot, firstMissed: revision, target: target)
        isTouched = true
      }
    }
  }

  /// Adds a watch to the list of those with events to send, unless it is already there.
  mutating func listReady(_ slot: Int) {
    if slots[slot].isListedReady { return }
    slots[slot].isListedReady = true
    ready.append(handle(of: slot))
  }

  private mutating func listBehind(_ slot: Int) {
    slots[slot].phase = .behind
    statistics.slowWatches += 1
    if slots[slot].isListedBehind { return }
    slots[slot].isListedBehind = true
    behind.append(handle(of: slot))
  }

  /// Schedules a progress notification for each watch that requested them and was sent nothing since the last call.
  /// Returns whether any is scheduled.
  mutating func listIdle() -> Bool {
    for slot in slots.indices where slots[slot].isLive && slots[slot].request.progressNotify {
      if slots[slot].hasSentEvents {
        slots[slot].hasSentEvents = false
      } else if !slots[slot].isListedIdle {
        slots[slot].isListedIdle = true
        idle.append(handle(of: slot))
      }
    }
    return !idle.isEmpty
  }
}

enum WatchCreationError: Error, Hashable, Sendable {
  case closed
  case duplicate
  case emptyRange
  case tooMany(Int)

  /// The cancel reason for the client. It matches etcd's message where etcd has one.
  var reason: String {
    switch self {
    case .closed: "the watch stream is closed"
    case .duplicate: "mvcc: duplicate watch ID provided on the WatchStream"
    case .emptyRange: "mvcc: watcher range is empty"
    case .tooMany(let bound):
      "the stream has \(bound) watches, which is the limit: open another stream"
    }
  }
}
