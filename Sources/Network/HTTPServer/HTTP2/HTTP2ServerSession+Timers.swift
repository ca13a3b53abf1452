internal import CKeelsonNGHTTP2
internal import KeelsonHTTPTransport
internal import NIOCore

extension HTTP2ServerSession {
  /// The granularity of deadline checks.
  private static let deadlineStep = TimeAmount.milliseconds(5)

  /// When `tick` must be called next.
  var nextWake: NIODeadline {
    var next = pings.nextWake
    if let earliestDeadline { next = min(next, earliestDeadline) }
    if let frameDeadline { next = min(next, frameDeadline) }
    return next
  }

  /// Fails calls whose deadline has passed, pings a silent client, and disconnects one that leaves a frame incomplete.
  func tick() {
    let instant = now()
    if let frameDeadline, frameDeadline <= instant {
      fail("the client does not complete its \(frames.unfinished)")
    }
    if let earliest = earliestDeadline, earliest <= instant { expire(instant) }
    switch pings.tick(at: instant, hasReceived: hasReceived, configuration.keepalive) {
    case .nothing: break
    case .ping: submitPing()
    case .giveUp: fail("the client does not respond to a ping")
    }
    hasReceived = false
  }

  private func expire(_ instant: NIODeadline) {
    var next: NIODeadline?
    for call in openCalls {
      guard let deadline = call.deadline, !call.isFinished else { continue }
      if deadline <= instant {
        refuse(call, CallStatus(.deadlineExceeded, "context deadline exceeded"))
      } else if next.map({ deadline < $0 }) ?? true {
        next = deadline
      }
    }
    earliestDeadline = next.map { max($0, instant + Self.deadlineStep) }
  }

  /// Starts a graceful shutdown with the first GOAWAY.
  func announceShutdown() {
    isShuttingDown = true
    submitShutdownNotice()
  }

  /// Sends the final GOAWAY. The connection closes when the open streams have ended.
  func refuseNewStreams() { submitGoAway(NGHTTP2_NO_ERROR) }
}

/// The server's keepalive state: it limits the client's pings like grpc-go's enforcement policy, and schedules its own.
struct PingPolicy {
  enum Action {
    case nothing
    case ping
    case giveUp
  }

  private var strikes = 0
  private var lastPing: NIODeadline?
  private var shouldResetStrikes = false
  private var lastActivity = NIODeadline.distantPast
  private var pingSentAt: NIODeadline?
  private(set) var nextWake = NIODeadline.distantFuture

  /// The number of too frequent pings that are tolerated.
  private static let forgivenPings = 2
  /// The minimum ping interval while no call is open.
  private static let idlePingInterval = TimeAmount.hours(2)

  mutating func start(at instant: NIODeadline, _ policy: KeepalivePolicy) {
    lastActivity = instant
    nextWake =
      policy.intervalSeconds > 0
      ? instant + .lasting(policy.intervalSeconds) : .distantFuture
  }

  /// Records that data was sent, which resets the count of too frequent pings.
  mutating func didSendData() { shouldResetStrikes = true }

  /// Records a client's ping, and returns whether the client has sent too many.
  mutating func isExcessive(
    at instant: NIODeadline, isIdle: Bool, _ policy: KeepalivePolicy
  ) -> Bool {
    defer { lastPing = instant }
    if shouldResetStrikes {
      shouldResetStrikes = false
      strikes = 0
      return false
    }
    let interval =
      isIdle && !policy.permitsPingsWithoutCalls
      ? Self.idlePingInterval : .lasting(policy.minimumPingIntervalSeconds)
    if let lastPing, instant < lastPing + interval { strikes += 1 }
    return strikes > Self.forgivenPings
  }

  /// Decides whether to ping or disconnect a silent client, and updates `nextWake`.
  mutating func tick(
    at instant: NIODeadline, hasReceived: Bool, _ policy: KeepalivePolicy
  ) -> Action {
    guard policy.intervalSeconds > 0 else { return .nothing }
    let interval = TimeAmount.lasting(policy.intervalSeconds)
    let timeout = TimeAmount.lasting(policy.timeoutSeconds)
    if hasReceived {
      lastActivity = instant
      pingSentAt = nil
      nextWake = instant + interval
      return .nothing
    }
    if let sent = pingSentAt {
      nextWake = sent + timeout
      return instant >= sent + timeout ? .giveUp : .nothing
    }
    nextWake = lastActivity + interval
    guard instant >= lastActivity + interval else { return .nothing }
    pingSentAt = instant
    nextWake = instant + timeout
    return .ping
  }
}

/// A per-second rate limit on a client's actions.
struct RateCounter {
  private var windowStart = NIODeadline.distantPast
  private var seen = 0
  private let limit: Int

  init(limit: Int) { self.limit = limit }

  /// Counts one event, and returns whether it exceeds the limit.
  mutating func count(_ instant: NIODeadline) -> Bool {
    if windowStart == .distantPast || instant - windowStart > .seconds(1) {
      windowStart = instant
      seen = 0
    }
    seen += 1
    return seen > limit
  }
}
