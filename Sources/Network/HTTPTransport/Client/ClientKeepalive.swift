internal import NIOCore

/// The client's keepalive state machine: decides when to ping a silent server, and when to consider it dead.
///
/// Silence alone does not distinguish a slow response from a hung process or a broken link, but a live server
/// acknowledges pings even when it is busy. A ping stays pending until any data arrives, regardless of what happens to
/// the calls.
struct ClientKeepalive {
  /// The keepalive action for a connection with open calls.
  enum Action {
    case nothing
    case ping
    case giveUp
  }

  /// The keepalive action for a call that is still waiting for its response.
  enum Verdict {
    /// Check again at the given time.
    case wait(until: NIODeadline)
    /// Send a ping, and check again when the call's wait for the acknowledgement ends.
    case ping
    /// The server does not acknowledge pings.
    case gone
  }

  /// The idle time after which a connection with open calls is pinged. Nil disables these pings.
  private let interval: TimeAmount?
  /// How long a ping may stay unacknowledged.
  private let timeout: TimeAmount
  /// When data last arrived, or when a call started on an idle connection.
  private var quietSince: NIODeadline
  /// When the pending ping was sent. Nil if data has arrived since.
  private var pendingSince: NIODeadline?
  private var lastPing: NIODeadline?
  /// Whether response headers have arrived since the last ping, which resets a grpc-go server's count of excess pings.
  private var hasReceivedResponse = false

  /// The minimum interval between two pings.
  private let pingInterval: TimeAmount

  init(_ configuration: ClientConfiguration, at instant: NIODeadline) {
    interval = configuration.keepaliveIntervalSeconds.flatMap { $0 > 0 ? .lasting($0) : nil }
    timeout = .lasting(configuration.keepaliveTimeoutSeconds)
    pingInterval = .lasting(configuration.minimumPingIntervalSeconds)
    quietSince = instant
  }

  /// Records that data has arrived from the server, which shows that it is alive.
  mutating func heard(at instant: NIODeadline) {
    quietSince = instant
    pendingSince = nil
  }

  /// Records that response headers have arrived.
  mutating func didReceiveResponse() { hasReceivedResponse = true }

  /// Records that a call starts on an idle connection, where earlier silence was expected.
  mutating func expect(at instant: NIODeadline) { quietSince = max(quietSince, instant) }

  /// Returns when `tick` must be called next.
  func nextWake(isWaiting: Bool) -> NIODeadline {
    if let pendingSince { return pendingSince + timeout }
    guard isWaiting, let interval else { return .distantFuture }
    return max(quietSince + interval, nextPing)
  }

  /// The earliest time at which the server would not count a ping as too frequent.
  private var nextPing: NIODeadline {
    hasReceivedResponse ? .distantPast : lastPing.map { $0 + pingInterval } ?? .distantPast
  }

  /// Returns the action for the connection.
  /// - Parameter isWaiting: whether any call is open.
  mutating func tick(at instant: NIODeadline, isWaiting: Bool) -> Action {
    if let pendingSince { return instant >= pendingSince + timeout ? .giveUp : .nothing }
    guard isWaiting, let interval, instant >= max(quietSince + interval, nextPing) else {
      return .nothing
    }
    notePing(at: instant)
    return .ping
  }

  /// Returns whether to keep waiting, ping or give up on a call that started at `start`. The wait before a ping, and
  /// for its acknowledgement, is `patience`.
  mutating func verdict(
    patience: TimeAmount, since start: NIODeadline, at instant: NIODeadline
  ) -> Verdict {
    if let pendingSince {
      let limit = max(pendingSince, start) + patience
      return instant >= limit ? .gone : .wait(until: limit)
    }
    let due = max(quietSince, start) + patience
    if instant < due { return .wait(until: due) }
    if instant < nextPing { return .wait(until: nextPing) }
    notePing(at: instant)
    return .ping
  }

  private mutating func notePing(at instant: NIODeadline) {
    pendingSince = instant
    lastPing = instant
    hasReceivedResponse = false
  }
}
