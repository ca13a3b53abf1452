internal import KeelsonHTTPTransport
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import NIOCore
internal import Synchronization

/// Reserves the bodies of large requests in a `MemoryBudget`, each with its full length.
///
/// A request that does not fit is queued, mostly unread. While requests are queued, stalled uploads are rejected.
struct RequestBudget: Sendable {
  let memory: MemoryBudget
  /// The HTTP/2 stream window, which is about the memory that a queued request uses.
  let windowBytes: Int

  /// The maximum size of a request that needs no reservation.
  static let shortBytes = 16_384
  /// The memory of a fully buffered response and its JSON encoding, as a multiple of its length.
  static let responseCopies = 3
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

  init(_ memory: MemoryBudget = MemoryBudget(capacity: .max)) {
    self.memory = memory
    windowBytes = min(
      TransportLimits.streamWindowBytes, max(Self.shortestWindow, memory.bodyBytesMax / 512))
  }

  /// Reserves memory for a request.
  /// - Parameters:
  ///   - connection: the request's connection, or nil if it carries one request at a time.
  ///   - onDecided: called on any thread when a queued request has its memory, or has waited in vain.
  /// - Returns: the reservation, which may be queued, or nil if the queue is full.
  func reserve(
    for bytes: Int, from connection: ObjectIdentifier? = nil,
    onDecided: @escaping @Sendable () -> Void
  ) -> RequestAllowance? {
    let allowance = RequestAllowance(bytes, nil)
    // Queued requests use at most as much memory again as those that have theirs.
    let waitingMax = min(MemoryLimits.memoryWaiters, memory.bodyBytesMax / windowBytes)
    let admission = memory.request(
      bytes, for: .body, flow: connection?.hashValue, waitingMax: waitingMax
    ) { [weak allowance] granted in
      allowance?.reservation.withLock { $0 = granted }
      onDecided()
    }

    switch admission {
    case .granted(let granted): allowance.reservation.withLock { $0 = granted }
    case .queued(let ticket):
      allowance.queued = (memory, ticket)
      allowance.isWaiting = true
    case .refused: return nil
    }
    return allowance
  }

  /// Reserves memory for a fully buffered response and its JSON encoding. Returns nil if it does not fit.
  func takeForResponse(_ bytes: Int) -> RequestAllowance? {
    memory.take(Self.responseCopies * bytes, for: .response).map { RequestAllowance(bytes, $0) }
  }

  /// Charges already allocated bytes to the budget. Returns nil if they do not fit.
  func take(_ bytes: Int) -> RequestAllowance? {
    memory.take(bytes, for: .body).map { RequestAllowance(bytes, $0) }
  }

  /// Charges already allocated bytes to the budget, even above the limit, so that other requests are queued.
  func hold(_ bytes: Int) -> RequestAllowance {
    RequestAllowance(bytes, memory.hold(bytes, for: .body))
  }
}

/// One request's granted or queued memory reservation, which ends on deinit.
///
/// `@unchecked Sendable`: the mutable state is confined to the connection's event loop.
final class RequestAllowance: @unchecked Sendable {
  fileprivate let reservation: Mutex<MemoryReservation?>
  fileprivate var queued: (budget: MemoryBudget, ticket: MemoryBudget.Ticket)?
  private var bytes: Int
  /// Whether the request still waits for its memory. The owner clears this after `onDecided` is called.
  var isWaiting = false
  /// The last observed upload progress and its time, and the time of the first check.
  private var seen = -1
  private var seenAt = NIODeadline.distantPast
  private var begin: NIODeadline?

  init(_ bytes: Int, _ granted: MemoryReservation?) {
    self.bytes = bytes
    reservation = Mutex(granted)
  }

  deinit { if let queued { queued.budget.withdraw(queued.ticket) } }

  private var granted: MemoryReservation? { reservation.withLock { $0 } }

  var isGranted: Bool { granted != nil }

  func covers(_ count: Int) -> Bool { count <= bytes }

  /// Shrinks the reservation to the actual length of a complete request, which may not have declared its length.
  func settle(at length: Int) {
    guard length < bytes, let granted else { return }
    granted.settle(at: min(length, granted.bytes))
    bytes = length
  }

  /// Counts the request among those that wait for other clients, as for a lock.
  /// - Returns: false if they have no room.
  func setAside() -> Bool {
    guard let granted, granted.use == .body else { return true }
    guard let parked = granted.budget.take(granted.bytes, for: .parked) else { return false }
    reservation.withLock { $0 = parked }
    granted.settle(at: 0)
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
