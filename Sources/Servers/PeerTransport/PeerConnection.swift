internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import NIOCore
internal import Synchronization

/// One of the two outbound connections to a peer. It carries a stream of frames out and responses back, and reconnects
/// automatically.
///
/// Heartbeats, votes and responses have their own connection, so that they never wait behind log entries, here or in a
/// socket buffer. Senders only enqueue. The event loop drains the queue into frames until the stream applies
/// backpressure.
///
/// `@unchecked Sendable`: a mutex guards `shared`. All other mutable state is confined to the event loop.
final class PeerConnection: @unchecked Sendable {
  enum Purpose: Sendable {
    /// Small, latency-sensitive messages and calls.
    case prompt
    /// Log entries and large calls.
    case bulk
  }

  private enum Phase: Equatable {
    /// The first connection attempt is in progress. Messages are queued.
    case connecting
    case open
    /// The last connection attempt failed. Messages are dropped.
    case failing
    case stopped
  }

  private struct Shared {
    var queue: PeerSendQueue
    var urls: [PeerURL]
    var connectedURL: PeerURL?
    /// Whether this member's handshake data (`PeerIntroduction`) may have changed since it was last sent.
    var isIntroductionDue = false
    var phase = Phase.connecting
    var welcome: PeerWelcome?
    /// Whether the event loop is already scheduled to drain the queue.
    var isPumpDue = false
    var isExpiryDue = false
    var lastReport: ContinuousClock.Instant?
    var runner: Task<Void, Never>?
  }

  let member: MemberID
  let purpose: Purpose
  private let dialer: PeerDialer
  private let peerHandler: any PeerHandler
  private let counters: PeerCounters
  private let shared: Mutex<Shared>
  private let pause = RetryDelay()
  private let loop: any EventLoop

  // The open message stream, if any. Confined to the event loop.
  private var stream: ClientCallbackStream?
  /// Why this member has closed the stream, which its status would only report as cancelled.
  private var closeReason: String?
  private var unsentBytes = 0
  private var isStalled = false
  private var pings: RepeatedTask?
  private var isPinging = false
  private var framesReceived = 0
  private var bytesSent = 0

  private static let prefixBytes = 5

  init(
    to member: MemberID, at urls: [PeerURL], _ purpose: Purpose, dialer: PeerDialer,
    peerHandler: any PeerHandler, counters: PeerCounters
  ) {
    self.member = member
    self.purpose = purpose
    self.dialer = dialer
    self.peerHandler = peerHandler
    self.counters = counters
    loop = dialer.loop
    let limit = purpose == .prompt ? PeerLimits.peerPromptBytes : PeerLimits.peerBulkBytes
    shared = Mutex(Shared(queue: PeerSendQueue(limitBytes: limit), urls: urls))
    let runner = Task { await self.run() }
    shared.withLock { $0.runner = runner }
  }

  /// The peer's response to the last successful handshake, if any.
  var welcome: PeerWelcome? { shared.withLock { $0.welcome } }

  var isOpen: Bool { shared.withLock { $0.phase == .open } }

  /// Updates the peer's URLs, and resends this member's handshake data ahead of later messages.
  func update(_ urls: [PeerURL]) {
    let (hasMoved, isPumpNeeded) = shared.withLock { shared in
      shared.urls = urls
      shared.isIntroductionDue = true
      let hasMoved = shared.connectedURL.map { !urls.contains($0) } ?? false
      return (hasMoved, Self.claimPump(&shared))
    }
    if hasMoved { loop.execute { self.close("the member has other peer URLs now") } }
    if isPumpNeeded { loop.execute { self.pump() } }
  }

  /// Skips the current reconnect backoff, because the peer is known to be up.
  func skipBackoff() { pause.end() }

  /// Closes the connection permanently.
  func stop() {
    let runner = shared.withLock { shared in
      shared.phase = .stopped
      return shared.runner
    }
    runner?.cancel()
    loop.execute { self.close("the member was removed, or this one stops") }
    dropAll()
  }

  // MARK: Enqueueing

  /// Queues a message, or drops it and reports the peer as unreachable.
  func send(_ message: Message) {
    let (isTaken, isPumpNeeded) = shared.withLock { shared in
      guard shared.phase == .open || shared.phase == .connecting, shared.queue.append(message)
      else { return (false, false) }
      return (true, Self.claimPump(&shared))
    }
    if isPumpNeeded { loop.execute { self.pump() } }
    if !isTaken {
      counters.sendFailures.add()
      report()
    }
  }

  func call(
    _ method: PeerMethod, _ payload: Bytes, timeout: Duration,
    completion: @escaping PeerSendQueue.Completion
  ) {
    let (isTaken, isPumpNeeded) = shared.withLock { shared in
      guard shared.phase == .open || shared.phase == .connecting,
        shared.queue.append(method, payload, deadline: .now + timeout, completion)
      else { return (false, false) }
      let isExpiryNeeded = !shared.isExpiryDue
      shared.isExpiryDue = true
      if isExpiryNeeded { loop.execute { self.planExpiry() } }
      return (true, Self.claimPump(&shared))
    }
    if isPumpNeeded { loop.execute { self.pump() } }
    if !isTaken {
      counters.sendFailures.add()
      completion(.failure(.unreachable))
    }
  }

  private static func claimPump(_ shared: inout Shared) -> Bool {
    guard shared.phase == .open, !shared.isPumpDue else { return false }
    shared.isPumpDue = true
    return true
  }

  /// Reports the peer to Raft as unreachable, with a rate limit.
  private func report() {
    let now = ContinuousClock.Instant.now
    let isDue = shared.withLock { shared in
      if let last = shared.lastReport, now - last < PeerTimes.reportInterval { return false }
      shared.lastReport = now
      return shared.phase != .stopped
    }
    if isDue { peerHandler.unreachable(member) }
  }

  // MARK: Sending, on the event loop

  private func pump() {
    loop.assertInEventLoop()
    while let stream {
      if unsentBytes >= TransportLimits.streamBufferBytes {
        // Leave `isPumpDue` set, because `didSend` resumes sending when the buffer drains.
        isStalled = true
        return
      }
      let items = shared.withLock { shared in
        var items = shared.queue.take(upTo: PeerLimits.peerFrameBytes)
        if shared.isIntroductionDue {
          shared.isIntroductionDue = false
          items.insert(PeerItem(peerHandler.introduction), at: 0)
        }
        if items.isEmpty { shared.isPumpDue = false }
        return items
      }
      if items.isEmpty { return }
      let frame = PeerFrame.encode(items)
      unsentBytes += frame.count + Self.prefixBytes
      counters.sentBytes.add(frame.count)
      stream.send(frame)
    }
    shared.withLock { $0.isPumpDue = false }
  }

  private func didSend(_ count: Int) {
    unsentBytes -= count
    bytesSent += count
    guard isStalled, unsentBytes <= TransportLimits.streamBufferBytes / 2 else { return }
    isStalled = false
    loop.execute { self.pump() }
  }

  private func didReceive(_ frame: Bytes) {
    framesReceived += 1
    counters.receivedBytes.add(frame.count)
    let items: [PeerItem]
    do throws(DecodingError) {
      items = try PeerFrame.decode(frame, from: member, to: dialer.configuration.member)
    } catch {
      counters.receiveFailures.add()
      close("a frame cannot be read")
      return
    }
    for case .reply(let number, let result) in items {
      let completion = shared.withLock { $0.queue.removeCall(number) }
      completion?(result.mapError { PeerCallError.refused($0) })
    }
  }

  private func planExpiry() {
    loop.scheduleTask(in: .milliseconds(PeerTimes.callStep.milliseconds)) {
      let now = ContinuousClock.Instant.now
      let (expired, hasPendingCalls) = self.shared.withLock { shared in
        let expired = shared.queue.removeCalls(before: now)
        shared.isExpiryDue = !shared.queue.calls.isEmpty
        return (expired, shared.isExpiryDue)
      }
      for completion in expired { completion(.failure(.timeout)) }
      if hasPendingCalls { self.planExpiry() }
    }
  }

  /// Closing the bulk connection loses a forwarded write that is partly sent, so it outlasts a pause that the cluster
  /// tolerates. The prompt connection should be replaced before an election starts.
  private var pingTimeout: Duration {
    max(PeerTimes.pingTimeout, purpose == .bulk ? dialer.configuration.electionTimeout : .zero)
  }

  /// Sends a ping, because a connection over a broken link never closes by itself.
  private func ping() {
    loop.assertInEventLoop()
    if isPinging || stream == nil { return }
    isPinging = true
    let (start, before) = (ContinuousClock.Instant.now, (frames: framesReceived, bytes: bytesSent))
    shared.withLock { shared in
      shared.queue.prependPing(deadline: start + pingTimeout) { [weak self] result in
        let end = ContinuousClock.Instant.now
        guard let self else { return }
        loop.execute { self.didPing(result, end - start, before) }
      }
      if !shared.isExpiryDue {
        shared.isExpiryDue = true
        loop.execute { self.planExpiry() }
      }
    }
    pump()
  }

  private func didPing(
    _ result: Result<Bytes, PeerCallError>, _ time: Duration, _ before: (frames: Int, bytes: Int)
  ) {
    loop.assertInEventLoop()
    isPinging = false
    switch result {
    case .success:
      let nanoseconds = time.nanoseconds
      counters.roundTrips.observe(nanoseconds: nanoseconds)
      counters.lastRoundTrip.store(max(1, nanoseconds), ordering: .relaxed)
    case .failure(.timeout):
      // On a slow link, the ping may wait behind one large entry that is still making progress.
      let isSending = bytesSent - before.bytes >= PeerLimits.peerFrameBytes
      if framesReceived == before.frames, !isSending {
        close("a ping got no response within \(pingTimeout.milliseconds) ms")
      }
    case .failure: break
    }
  }

  // MARK: The connection

  private func close(_ reason: String) {
    loop.assertInEventLoop()
    guard let stream else { return }
    closeReason = closeReason ?? reason
    stream.cancel()
  }

  private var debugLog: DebugLog? { dialer.configuration.debugLog }

  private func details(_ url: PeerURL) -> [MemberNotice.Detail] {
    [
      .init("member", "\(member)"), .init("address", "\(url.endpoint)"),
      .init("purpose", purpose == .prompt ? "heartbeats" : "entries"),
    ]
  }

  private func run() async {
    var backOff = PeerTimes.backoff
    var outage = Outage(peerConnection: self)
    var attempt = 0
    while let urls = runningURLs() {
      guard !urls.isEmpty else {
        try? await Task.sleep(for: PeerTimes.maxBackoff)
        continue
      }
      let url = urls[attempt % urls.count]
      attempt += 1
      do throws(PeerDialer.Failure) {
        let (connection, welcome) = try await dialer.connect(to: member, at: url)
        debugLog?.write("opened a connection to a member", details(url))
        outage.ends()
        counters.presence.note(.connected)
        let begin = ContinuousClock.Instant.now
        let reason = await runStream(connection, to: url, welcome)
        debugLog?.write(
          "a connection to a member was closed", details(url) + [.init("reason", reason)])
        await connection.close()
        counters.disconnections.add()
        lose()
        outage.begins("the connection ended: \(reason)")
        // The next attempt shows whether the peer has crashed, or only the connection was reset.
        if begin.duration(to: .now) > PeerTimes.workingConnection {
          backOff.reset()
          continue
        }
      } catch {
        lose()
        if case .refused(let refusal) = error {
          backOff.exhaust()
          if purpose == .prompt { peerHandler.refused(by: member, refusal) }
        } else if counters.presence.note(.connectionFailed) {
          peerHandler.down(member)
        }
        debugLog?.write(
          "cannot open a connection to a member", details(url) + [.init("reason", error.reason)])
        outage.begins(error.reason)
      }
      if runningURLs() != nil, await pause.sleep(for: backOff.next()) { backOff.reset() }
    }
    dropAll()
  }

  /// Returns the peer's URLs, or nil once the connection has been stopped.
  private func runningURLs() -> [PeerURL]? {
    shared.withLock { $0.phase == .stopped ? nil : $0.urls }
  }

  /// Opens the message stream, and sends frames until it ends. Returns why it has ended.
  private func runStream(_ connection: ClientConnection, to url: PeerURL, _ welcome: PeerWelcome)
    async
    -> String
  {
    await withCheckedContinuation { continuation in
      loop.execute {
        let isRunning = self.shared.withLock { shared in
          if shared.phase == .stopped { return false }
          shared.phase = .open
          shared.connectedURL = url
          shared.isIntroductionDue = true
          shared.welcome = welcome
          shared.isPumpDue = true
          return true
        }
        guard isRunning else {
          return continuation.resume(returning: "the member was removed, or this one stops")
        }
        (self.unsentBytes, self.isStalled, self.isPinging) = (0, false, false)
        self.stream = connection.openStream(
          PeerPath.messages, headers: self.dialer.headers(to: self.member, welcome),
          onSent: { [weak self] in self?.didSend($0) },
          onMessage: { [weak self] in self?.didReceive($0) },
          onEnd: { [weak self] status in
            self?.pings?.cancel()
            self?.stream = nil
            continuation.resume(returning: self?.closeReason.take() ?? status.closeReason)
          })
        let interval = TimeAmount.milliseconds(PeerTimes.pingInterval.milliseconds)
        self.pings = self.loop.scheduleRepeatedTask(initialDelay: .zero, delay: interval) { _ in
          self.ping()
        }
        self.pump()
      }
    }
  }

  /// Marks the connection as failing, and drops the queued messages.
  private func lose() {
    let wasUp = shared.withLock { shared in
      if shared.phase == .stopped { return false }
      let wasUp = shared.phase == .open
      shared.phase = .failing
      shared.isPumpDue = false
      return wasUp
    }
    if dropAll() > 0 || wasUp { peerHandler.unreachable(member) }
  }

  @discardableResult
  private func dropAll() -> Int {
    let (calls, messages) = shared.withLock { $0.queue.removeAll() }
    for (completion, isSent) in calls { completion(.failure(isSent ? .lost : .unreachable)) }
    counters.sendFailures.add(messages)
    return messages
  }

  /// Logs that a peer is unreachable, once per reason, and that it is connected again.
  private struct Outage {
    let peerConnection: PeerConnection
    private var reasons: Set<String> = []
    /// The maximum number of distinct reasons logged per outage.
    private static let maxLoggedReasons = 4

    init(peerConnection: PeerConnection) { self.peerConnection = peerConnection }

    mutating func begins(_ reason: String) {
      guard peerConnection.purpose == .prompt, reasons.count < Self.maxLoggedReasons,
        !reasons.contains(reason),
        peerConnection.runningURLs() != nil
      else { return }
      reasons.insert(reason)
      peerConnection.dialer.configuration.log(
        MemberNotice(
          .warning, "another member cannot be reached",
          [.init("member", "\(peerConnection.member)"), .init("error", reason)]))
    }

    mutating func ends() {
      guard peerConnection.purpose == .prompt else { return }
      reasons = []
      peerConnection.dialer.configuration.log(
        MemberNotice(
          .information, "connected to another member", [.init("member", "\(peerConnection.member)")]
        ))
    }
  }
}

extension CallStatus {
  /// Why a stream between members has ended, for the log.
  var closeReason: String { message.isEmpty ? "the stream ended with status \(code)" : message }
}
