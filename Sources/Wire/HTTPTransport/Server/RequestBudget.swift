internal import NIOCore
internal import Primitives
internal import Synchronization

/// What a server holds of clients' long requests, over all connections: each counts with its whole length until nobody needs it
/// any more.
///
/// A request that finds no room waits, mostly unread, until it is its turn: so clients that come all at once are served one
/// after the other, however many requests each of them has. While some wait, those are refused that clients do not go on
/// sending. Any thread.
final class RequestBudget: Sendable {
  private struct Waiter {
    var number: UInt64
    var bytes: Int
    /// Nil if it has one request at a time.
    var connection: ObjectIdentifier?
    /// Each request of a connection is in another round, so that those of others come between them. Nobody joins a round that
    /// has begun: those who come later would keep the next one waiting for as long as they come.
    var round = 0
    var onRoom: @Sendable () -> Void
  }

  private struct State {
    var held = 0
    /// The same of answers that are made in one piece. No request waits for them: their clients take them as slowly as they
    /// like.
    var heldAnswers = 0
    /// The same of requests that wait for what other clients do, as for a lock. Those clients must not wait for them.
    var heldAside = 0
    /// Requests without room, by their rounds, and within one in the order in which they came.
    var waiting: [Waiter] = []
    /// The round of the last one that found room.
    var round = 0
    var lastNumber: UInt64 = 0
    /// Whether somebody looks for requests that are not sent on.
    var isLookedAfter = false

    /// What is longer than the limit has room alone.
    func hasRoom(for bytes: Int, _ limit: Int) -> Bool { held == 0 || bytes <= limit - held }

    /// Puts a request in its place in the line.
    /// - Returns: false if too many wait already, or half as many of the same connection.
    mutating func append(_ new: Waiter, max waitingMax: Int) -> Bool {
      let own = new.connection == nil ? [] : waiting.filter { $0.connection == new.connection }
      if waiting.count >= waitingMax || own.count >= max(1, waitingMax / 2) { return false }
      var new = new
      new.round = max(round, own.last?.round ?? 0) + 1
      waiting.insert(new, at: waiting.firstIndex { $0.round > new.round } ?? waiting.count)
      return true
    }
  }

  /// Who has some room.
  fileprivate enum Holder {
    /// A request, by its number.
    case request(UInt64)
    /// One that keeps the rest of its room.
    case part
    case requestAside
    case answer
  }

  private let limit: Int
  /// The same with answers that are made in one piece.
  private let answerLimit: Int
  /// Bytes that a client may send on one HTTP/2 stream ahead of its reader: about what a request takes that waits.
  let windowBytes: Int
  private let state = Mutex(State())
  private let metrics: TransportMetrics
  private let onWait: @Sendable (RequestBudget) -> Void

  /// Bytes of a request that needs no room.
  static let shortBytes = 16_384
  private static let shortestWindow = 65_536

  /// What a request is answered with that is refused, over gRPC and, under the status 429, over HTTP.
  static let refusal = CallStatus(
    .resourceExhausted, "the server has too many long or incomplete requests; try again later")
  static let answer = (contentType: "text/plain", body: Bytes("\(refusal.message)\n".utf8))

  /// The header fields of such an answer. Kubernetes' clients try again if they are told when.
  static func headers(of status: Int, _ contentType: String) -> Headers {
    var headers: Headers = [("content-type", contentType)]
    if status == 429 { headers.append("retry-after", "1") }
    return headers
  }

  /// - Parameters:
  ///   - limit: bytes that may be held. Requests that wait take as much again at most.
  ///   - answerLimit: the same with answers that are made in one piece.
  ///   - metrics: where requests are counted that wait.
  ///   - onWait: called when a request has to wait, unless `isAwaited` has been true since the last call.
  init(
    limit: Int, answerLimit: Int = .max, metrics: TransportMetrics = TransportMetrics(),
    onWait: @escaping @Sendable (RequestBudget) -> Void = { _ in }
  ) {
    self.limit = limit
    self.answerLimit = answerLimit
    self.metrics = metrics
    self.onWait = onWait
    windowBytes = min(TransportLimits.streamWindowBytes, max(Self.shortestWindow, limit / 512))
  }

  /// Whether requests wait for room.
  func isAwaited() -> Bool {
    state.withLock {
      $0.isLookedAfter = !$0.waiting.isEmpty
      return $0.isLookedAfter
    }
  }

  /// Bytes that are held.
  var heldBytes: Int { state.withLock { $0.held } }

  /// Asks for room for a request.
  /// - Parameters:
  ///   - connection: who sends it; nil if that is a connection with one request at a time.
  ///   - onRoom: called on any thread when there is room, if the request has to wait.
  /// - Returns: the room, or the place in the line; nil if too many wait already.
  func ask(
    for bytes: Int, from connection: ObjectIdentifier? = nil,
    onRoom: @escaping @Sendable () -> Void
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
          number: state.lastNumber, bytes: bytes, connection: connection, onRoom: onRoom)
        guard state.append(new, max: waitingMax) else { return nil }
        metrics.delayedRequests.add(1, ordering: .relaxed)
        metrics.waitingRequests.add(1, ordering: .relaxed)
        isFirst = !state.isLookedAfter
        state.isLookedAfter = true
      }
      return RequestAllowance(self, .request(state.lastNumber), bytes, isWaiting: !hasRoom)
    }
    if isFirst { onWait(self) }
    return allowance
  }

  /// Takes room for an answer that is to be made in one piece, and for its form as JSON; nil if there is none.
  func takeForAnswer(_ bytes: Int) -> RequestAllowance? {
    if bytes > answerLimit / 3 { return nil }
    let bytes = 3 * bytes
    return state.withLock { state -> RequestAllowance? in
      let held = state.held + state.heldAside + state.heldAnswers
      guard bytes <= answerLimit - held else { return nil }
      state.heldAnswers += bytes
      return RequestAllowance(self, .answer, bytes, isWaiting: false)
    }
  }

  /// Takes room for what is there already; nil if there is none.
  func take(_ bytes: Int) -> RequestAllowance? {
    state.withLock { state -> RequestAllowance? in
      guard state.hasRoom(for: bytes, limit) else { return nil }
      state.held += bytes
      state.lastNumber += 1
      return RequestAllowance(self, .request(state.lastNumber), bytes, isWaiting: false)
    }
  }

  /// Takes room for what is there already, and nobody asked for: also if there is none, so that others wait.
  func hold(_ bytes: Int) -> RequestAllowance {
    state.withLock { state in
      state.held += bytes
      state.lastNumber += 1
      return RequestAllowance(self, .request(state.lastNumber), bytes, isWaiting: false)
    }
  }

  /// Lets others have the room of a request, which counts with those of its kind from now on.
  /// - Returns: false if these have as much already as all others may.
  fileprivate func setAside(_ bytes: Int) -> Bool {
    let hasRoom = state.withLock { state in
      guard state.heldAside == 0 || bytes <= limit - state.heldAside else { return false }
      state.heldAside += bytes
      return true
    }
    if hasRoom { giveBack(.part, bytes) }
    return hasRoom
  }

  fileprivate func giveBack(_ holder: Holder, _ bytes: Int) {
    var number: UInt64?
    switch holder {
    case .answer: return state.withLock { $0.heldAnswers -= bytes }
    case .requestAside: return state.withLock { $0.heldAside -= bytes }
    case .part: break
    case .request(let own): number = own
    }
    let next = state.withLock { state -> [Waiter] in
      let before = state.waiting.count
      defer {
        metrics.waitingRequests.subtract(before - state.waiting.count, ordering: .relaxed)
      }
      if let place = state.waiting.firstIndex(where: { $0.number == number }) {
        state.waiting.remove(at: place)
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
    for waiter in next { waiter.onRoom() }
  }
}

/// The room that one request has in a server's budget, or its place in the line. It is given back when nobody holds this any more.
///
/// `@unchecked`: what varies is used on the connection's event loop only.
final class RequestAllowance: @unchecked Sendable {
  private let budget: RequestBudget
  private var holder: RequestBudget.Holder
  private var bytes: Int
  /// Whether the request waits for room; whoever is told that there is some notes it here.
  var isWaiting: Bool
  /// How much had come when that was last seen to change, and when; and when it was looked at first.
  private var seen = -1
  private var seenAt = NIODeadline.distantPast
  private var begin: NIODeadline?

  fileprivate init(
    _ budget: RequestBudget, _ holder: RequestBudget.Holder, _ bytes: Int, isWaiting: Bool
  ) {
    (self.budget, self.holder, self.bytes) = (budget, holder, bytes)
    self.isWaiting = isWaiting
  }

  deinit { budget.giveBack(holder, bytes) }

  /// Whether there is room for so many bytes of the request.
  func covers(_ count: Int) -> Bool { count <= bytes }

  /// Gives back what the request does not need, which has come whole: some do not say how long they will be.
  func settle(at length: Int) {
    guard length < bytes else { return }
    budget.giveBack(.part, bytes - length)
    bytes = length
  }

  /// Lets others have the room, because the request waits for them.
  /// - Returns: false if too many such requests wait already.
  func setAside() -> Bool {
    guard case .request = holder else { return true }
    guard budget.setAside(bytes) else { return false }
    holder = .requestAside
    return true
  }

  /// Whether a client that has sent so many bytes has stopped, or takes too long. To be asked each second.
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
  /// How long the body will be, if its client says so.
  var saidLength: Int? {
    headers.first(named: "content-length").flatMap(RequestHeaderRules.length)
  }

  /// The same, or how long it may be.
  func lengthToExpect(_ limit: Int) -> Int { min(limit, saidLength ?? limit) }
}
