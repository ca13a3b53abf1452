internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import Synchronization

/// Limits the memory of large requests over all connections. Each reserves its full length until it is released.
///
/// A request that does not fit is queued, mostly unread, and the queue is fair between connections. While requests are
/// queued, stalled uploads are rejected. Thread-safe.
final class RequestBudget: Sendable {
  private struct Waiter {
    var number: UInt64
    var bytes: Int
    /// The request's connection, for fair queuing. Nil if the connection has one request at a time.
    var connection: ObjectIdentifier?
    /// The round-robin round in which the request gets its memory. It is later than the current round and than that of
    /// the connection's previous request, so that new requests cannot starve queued ones.
    var round = 0
    var onGranted: @Sendable () -> Void
  }

  private struct State {
    var held = 0
    /// The number of bytes reserved for fully buffered responses. They never block requests, because clients may read
    /// them arbitrarily slowly.
    var heldResponses = 0
    /// The number of bytes reserved by requests that wait for other clients, as for a lock. They must not block those
    /// clients' requests.
    var heldAside = 0
    /// The queued requests, ordered by round and then by arrival.
    var waiting: [Waiter] = []
    /// The round-robin round of the last request that got its memory.
    var round = 0
    var lastNumber: UInt64 = 0
    /// Whether the periodic check for stalled uploads is running.
    var isMonitored = false

    /// Returns whether a request fits in the memory budget. A request above the limit fits if it is the only one.
    func hasRoom(for bytes: Int, _ limit: Int) -> Bool { held == 0 || bytes <= limit - held }

    /// Queues a request.
    /// - Returns: false if the queue is full, or the request's connection already has half of its capacity.
    mutating func append(_ new: Waiter, max waitingMax: Int) -> Bool {
      let own = new.connection == nil ? [] : waiting.filter { $0.connection == new.connection }
      if waiting.count >= waitingMax || own.count >= max(1, waitingMax / 2) { return false }
      var new = new
      new.round = max(round, own.last?.round ?? 0) + 1
      waiting.insert(new, at: waiting.firstIndex { $0.round > new.round } ?? waiting.count)
      return true
    }
  }

  fileprivate enum Holder {
    case request(UInt64)
    /// Bytes that are released early, while their request is still in progress.
    case part
    case requestAside
    case response
  }

  private let limit: Int
  /// The maximum total size of fully buffered responses.
  private let responseLimit: Int
  /// The HTTP/2 stream window, which is about the memory that a queued request uses.
  let windowBytes: Int
  private let state = Mutex(State())
  private let metrics: TransportMetrics
  private let onWait: @Sendable (RequestBudget) -> Void

  /// The maximum size of a request that needs no reservation.
  static let shortBytes = 16_384
  private static let shortestWindow = 65_536

  /// The error for a rejected request, as a gRPC status and as the body of an HTTP 429.
  static let refusal = CallStatus(
    .resourceExhausted, "the server has too many long or incomplete requests; try again later")
  static let response = (
    contentType: "text/plain" as ByteString, body: Bytes("\(refusal.message)\n".utf8)
  )

  /// Returns the headers of an error response. Kubernetes clients retry a 429 that has `Retry-After`.
  static func headers(of status: Int, _ contentType: ByteString) -> Headers {
    var headers: Headers = [("content-type", contentType)]
    if status == 429 { headers.append("retry-after", "1") }
    return headers
  }

  /// - Parameters:
  ///   - limit: the budget in bytes. Queued requests use at most as much again.
  ///   - responseLimit: the budget for fully buffered responses.
  ///   - onWait: called when a request is queued, and not again until `isAwaited` has returned false.
  init(
    limit: Int, responseLimit: Int = .max, metrics: TransportMetrics = TransportMetrics(),
    onWait: @escaping @Sendable (RequestBudget) -> Void = { _ in }
  ) {
    self.limit = limit
    self.responseLimit = responseLimit
    self.metrics = metrics
    self.onWait = onWait
    windowBytes = min(TransportLimits.streamWindowBytes, max(Self.shortestWindow, limit / 512))
  }

  /// Returns whether requests are queued.
  func isAwaited() -> Bool {
    state.withLock {
      $0.isMonitored = !$0.waiting.isEmpty
      return $0.isMonitored
    }
  }

  var heldBytes: Int { state.withLock { $0.held } }

  /// Reserves memory for a request.
  /// - Parameters:
  ///   - connection: the request's connection, or nil if it carries one request at a time.
  ///   - onGranted: called on any thread when a queued reservation is granted.
  /// - Returns: the reservation, which may be queued, or nil if the queue is full.
  func reserve(
    for bytes: Int, from connection: ObjectIdentifier? = nil,
    onGranted: @escaping @Sendable () -> Void
  ) -> RequestAllowance? {
    let waitingMax = limit / windowBytes
    var isFirst = false
    let allowance = state.withLock { state -> RequestAllowance? in
      let hasRoom = state.waiting.isEmpty && state.hasRoom(for: bytes, limit)
      state.lastNumber += 1
      if hasRoom {
        state.held += bytes
      } else {
        let new = Waiter(
          number: state.lastNumber, bytes: bytes, connection: connection, onGranted: onGranted)
        guard state.append(new, max: waitingMax) else { return nil }
        metrics.delayedRequests.add(1, ordering: .relaxed)
        metrics.waitingRequests.add(1, ordering: .relaxed)
        isFirst = !state.isMonitored
        state.isMonitored = true
      }
      return RequestAllowance(self, .request(state.lastNumber), bytes, isWaiting: !hasRoom)
    }
    if isFirst { onWait(self) }
    return allowance
  }

  /// Reserves memory for a fully buffered response and its JSON encoding. Returns nil if it does not fit.
  func takeForResponse(_ bytes: Int) -> RequestAllowance? {
    if bytes > responseLimit / 3 { return nil }
    let bytes = 3 * bytes
    return state.withLock { state -> RequestAllowance? in
      let held = state.held + state.heldAside + state.heldResponses
      guard bytes <= responseLimit - held else { return nil }
      state.heldResponses += bytes
      return RequestAllowance(self, .response, bytes, isWaiting: false)
    }
  }

  /// Charges already allocated bytes to the budget. Returns nil if they do not fit.
  func take(_ bytes: Int) -> RequestAllowance? {
    state.withLock { state -> RequestAllowance? in
      guard state.hasRoom(for: bytes, limit) else { return nil }
      state.held += bytes
      state.lastNumber += 1
      return RequestAllowance(self, .request(state.lastNumber), bytes, isWaiting: false)
    }
  }

  /// Charges already allocated bytes to the budget, even above the limit, so that other requests are queued.
  func hold(_ bytes: Int) -> RequestAllowance {
    state.withLock { state in
      state.held += bytes
      state.lastNumber += 1
      return RequestAllowance(self, .request(state.lastNumber), bytes, isWaiting: false)
    }
  }

  /// Moves a memory reservation to the separate budget of requests that wait for other clients, as for a lock.
  /// - Returns: false if that budget is exhausted.
  fileprivate func setAside(_ bytes: Int) -> Bool {
    let hasRoom = state.withLock { state in
      guard state.heldAside == 0 || bytes <= limit - state.heldAside else { return false }
      state.heldAside += bytes
      return true
    }
    if hasRoom { release(.part, bytes) }
    return hasRoom
  }

  fileprivate func release(_ holder: Holder, _ bytes: Int) {
    var number: UInt64?
    switch holder {
    case .response: return state.withLock { $0.heldResponses -= bytes }
    case .requestAside: return state.withLock { $0.heldAside -= bytes }
    case .part: break
    case .request(let own): number = own
    }
    let next = state.withLock { state -> [Waiter] in
      let before = state.waiting.count
      defer {
        metrics.waitingRequests.subtract(before - state.waiting.count, ordering: .relaxed)
      }
      if let index = state.waiting.firstIndex(where: { $0.number == number }) {
        state.waiting.remove(at: index)
      } else {
        state.held -= bytes
      }
      var count = 0
      while count < state.waiting.count, state.hasRoom(for: state.waiting[count].bytes, limit) {
        state.held += state.waiting[count].bytes
        state.round = state.waiting[count].round
        count += 1
      }
      defer { state.waiting.removeFirst(count) }
      return Array(state.waiting.prefix(count))
    }
    for waiter in next { waiter.onGranted() }
  }
}

/// One request's granted or queued memory reservation. It is returned to the `RequestBudget` on deinit.
///
/// `@unchecked Sendable`: the mutable state is confined to the connection's event loop.
final class RequestAllowance: @unchecked Sendable {
  private let budget: RequestBudget
  private var holder: RequestBudget.Holder
  private var bytes: Int
  /// Whether the request still waits for its memory. The owner clears this after `onGranted` is called.
  var isWaiting: Bool
  /// The last observed upload progress and its time, and the time of the first check.
  private var seen = -1
  private var seenAt = NIODeadline.distantPast
  private var begin: NIODeadline?

  fileprivate init(
    _ budget: RequestBudget, _ holder: RequestBudget.Holder, _ bytes: Int, isWaiting: Bool
  ) {
    (self.budget, self.holder, self.bytes) = (budget, holder, bytes)
    self.isWaiting = isWaiting
  }

  deinit { budget.release(holder, bytes) }

  func covers(_ count: Int) -> Bool { count <= bytes }

  /// Shrinks the reservation to the actual length of a complete request, which may not have declared its length.
  func settle(at length: Int) {
    guard length < bytes else { return }
    budget.release(.part, bytes - length)
    bytes = length
  }

  /// Moves the reservation to the separate memory budget of requests that wait for other clients, as for a lock.
  /// - Returns: false if that budget is exhausted.
  func setAside() -> Bool {
    guard case .request = holder else { return true }
    guard budget.setAside(bytes) else { return false }
    holder = .requestAside
    return true
  }

  /// Returns whether an upload of which `count` bytes have arrived is stalled or too slow. Call it once a second.
  func hasStalled(at count: Int, _ now: NIODeadline) -> Bool {
    let begin = begin ?? now
    self.begin = begin
    if now - begin >= .seconds(TransportLimits.slowRequestSeconds) { return true }
    if count == seen { return now - seenAt >= .seconds(TransportLimits.stalledRequestSeconds) }
    (seen, seenAt) = (count, now)
    return false
  }
}

extension HTTPRequest {
  /// The declared `content-length`, if any.
  var declaredLength: Int? {
    headers.first(named: "content-length").flatMap(RequestHeaderRules.length)
  }

  /// Returns the declared length capped at `limit`, or `limit` if there is none.
  func lengthToExpect(_ limit: Int) -> Int { min(limit, declaredLength ?? limit) }
}
