internal import DequeModule
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRaft

/// The send queue of a peer connection, and its pending calls. Not thread-safe: the connection's lock guards it.
struct PeerSendQueue: Sendable {
  typealias Completion = @Sendable (Result<Bytes, PeerCallError>) -> Void

  struct Call: Sendable {
    let deadline: ContinuousClock.Instant
    let completion: Completion
    /// Whether the request was passed to the stream, so that the peer may have received it.
    var isSent = false
  }

  /// The size limit of the queue. Further items are rejected.
  let limitBytes: Int
  private(set) var byteCount = 0
  /// The size of the one large item that does not count towards the limit, or zero.
  private var exemptBytes = 0
  private var items: Deque<PeerItem> = []
  /// The highest number of queued items so far. Large storage is freed when the queue has drained.
  private var peakCount = 0
  private(set) var calls: [UInt64: Call] = [:]
  private var lastCall: UInt64 = 0

  init(limitBytes: Int) { self.limitBytes = limitBytes }

  var isEmpty: Bool { items.isEmpty }

  /// Queues a message. Returns false if the queue is full.
  mutating func append(_ message: Message) -> Bool {
    enqueue(.message(message))
  }

  /// Queues a request. Returns false if the queue is full.
  mutating func append(
    _ method: PeerMethod, _ payload: Bytes, deadline: ContinuousClock.Instant,
    _ completion: @escaping Completion
  ) -> Bool {
    guard calls.count < PeerLimits.peerCalls,
      enqueue(.request(number: lastCall + 1, method, payload))
    else { return false }
    lastCall += 1
    calls[lastCall] = Call(deadline: deadline, completion: completion)
    return true
  }

  /// Queues an item if there is room. One log entry can exceed the limit. It must not displace the small messages
  /// around it, because Raft responds to their loss by sending that entry again.
  private mutating func enqueue(_ item: PeerItem) -> Bool {
    let bytes = item.byteCount
    if exemptBytes == 0, bytes > limitBytes / 2, byteCount <= limitBytes {
      exemptBytes = bytes
    } else if byteCount - exemptBytes + bytes > limitBytes {
      return false
    }
    items.append(item)
    byteCount += bytes
    return true
  }

  /// Queues a ping at the front.
  mutating func prependPing(
    deadline: ContinuousClock.Instant, _ completion: @escaping Completion
  ) {
    lastCall += 1
    calls[lastCall] = Call(deadline: deadline, completion: completion)
    let item = PeerItem.request(number: lastCall, .ping, [])
    byteCount += item.byteCount
    items.prepend(item)
  }

  /// Dequeues up to `bytes` of items for one frame, and at least one if the queue is not empty.
  mutating func take(upTo bytes: Int) -> [PeerItem] {
    var taken: [PeerItem] = []
    var sum = 0
    peakCount = max(peakCount, items.count)
    while let item = items.first {
      let count = item.byteCount
      if sum > 0, sum + count > bytes { break }
      items.removeFirst()
      sum += count
      byteCount -= count
      if count == exemptBytes { exemptBytes = 0 }
      if case .request(let number, _, _) = item {
        // Skip requests that have already timed out.
        if calls[number] == nil { continue }
        calls[number]?.isSent = true
      }
      taken.append(item)
    }
    if items.isEmpty, peakCount >= 1_024 { (items, peakCount) = ([], 0) }
    return taken
  }

  /// Removes a pending call, and returns its completion.
  mutating func removeCall(_ number: UInt64) -> Completion? {
    calls.removeValue(forKey: number)?.completion
  }

  /// Removes the calls that have timed out, and returns their completions in call order.
  mutating func removeCalls(before now: ContinuousClock.Instant) -> [Completion] {
    let expired = calls.filter { $0.value.deadline <= now }.keys.sorted()
    return expired.compactMap { removeCall($0) }
  }

  /// Empties the queue. Returns the pending calls, with whether each was sent, and the number of dropped messages.
  mutating func removeAll() -> (calls: [(Completion, isSent: Bool)], messages: Int) {
    let ended = calls.sorted { $0.key < $1.key }.map { ($0.value.completion, $0.value.isSent) }
    var messages = 0
    for item in items { if case .message = item { messages += 1 } }
    items = []
    byteCount = 0
    exemptBytes = 0
    calls = [:]
    return (ended, messages)
  }
}

extension PeerMethod {
  /// The keepalive ping, which the transport handles itself.
  static let ping = PeerMethod(rawValue: 0)
  /// The method that returns the member list to a process that has no member ID yet.
  static let memberList = PeerMethod(rawValue: 8)
}
