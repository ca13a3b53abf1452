internal import CKeelsonNGHTTP2
internal import KeelsonHTTPTransport
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import NIOCore
internal import Synchronization

/// The server's end of an HTTP/2 connection, without a socket.
///
/// The owner passes input to `receive`, writes the output of `produce`, calls `tick` no later than `nextWake`, and
/// finally calls `connectionLost`.
final class HTTP2ServerSession: HTTP2Session {
  enum Stream {
    case call(ServerCall)
    case exchange(HTTP2Exchange)
  }

  let configuration: ServerConfiguration
  private let budget: MemoryBudget
  let requests: RequestBudget
  let maxMessageBytes: Int
  let context: ConnectionContext
  /// The number of unsent response bytes of all streams.
  var bufferedBytes = 0
  /// The total response bytes sent so far.
  private(set) var movedBytes = 0
  /// The total size of the small incomplete requests, and the memory reservations that they share.
  var assembledBytes = 0
  var shortRequests: [RequestAllowance] = []
  private let streams = StreamTable<Stream>()
  private let request = RequestHead()
  /// Calls whose requests stay unread until the client has read pending responses.
  private var waiting: [ServerCall] = []
  private var mayBeWritable: [Int32] = []
  /// The timestamp of the current socket read.
  private var arrival: NIODeadline?
  var pings = PingPolicy()
  /// Whether data was sent since the client's last ping, which resets the count of too frequent pings.
  private var hasSentData = false
  private var resets = RateCounter(limit: TransportLimits.resetsPerSecond)
  private var idleFrames = RateCounter(limit: TransportLimits.resetsPerSecond)
  var earliestDeadline: NIODeadline?
  var frames = FrameBoundaryTracker()
  /// The deadline for the rest of an incomplete frame or header block.
  var frameDeadline: NIODeadline?
  var isShuttingDown = false
  /// Whether a response has told the client to try another server. The owner resets it.
  var hasRefusedRequest = false
  /// The reason for ENHANCE_YOUR_CALM, once that is sent.
  private(set) var exceededLimit: String?

  init(
    configuration: ServerConfiguration, peer: PeerIdentity, mailbox: EventLoopMailbox,
    budget: MemoryBudget = MemoryBudget(capacity: .max),
    requests: RequestBudget = RequestBudget(),
    now: @escaping @Sendable () -> NIODeadline = { NIODeadline.now() }
  ) {
    self.configuration = configuration
    self.budget = budget
    self.requests = requests
    context = ConnectionContext(peer: peer, mailbox: mailbox)
    maxMessageBytes = configuration.maxMessageBytes
    super.init(
      isServer: true,
      settings: [
        (NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, configuration.maxConcurrentStreams),
        (NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, UInt32(requests.windowBytes)),
        (NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, UInt32(TransportLimits.headerListBytes)),
      ],
      connectionWindow: TransportLimits.connectionWindowBytes, mailbox: mailbox, now: now)
    let instant = now()
    pings.start(at: instant, configuration.keepalive)
    frameDeadline = instant + .lasting(configuration.handshakeSeconds)
  }

  override var openStreams: Int { streams.count }
  override var bytesToSend: Int { bufferedBytes }

  /// Returns whether a stream with `count` unsent bytes may buffer more.
  func canBuffer(_ count: Int) -> Bool {
    count < TransportLimits.streamBufferBytes
      && bufferedBytes < TransportLimits.connectionBufferBytes
  }

  /// The number of unsent response bytes at which the session stops reading requests.
  private var responseLimit: Int {
    budget.isCrowdedByResponses
      ? TransportLimits.connectionBufferBytes : TransportLimits.connectionResponseBytes
  }

  var openCalls: [ServerCall] {
    streams.numbers.compactMap { call($0) }
  }

  /// All open plain HTTP requests.
  var openExchanges: [HTTP2Exchange] {
    streams.numbers.compactMap {
      if case .exchange(let exchange)? = streams[$0] { exchange } else { nil }
    }
  }

  // MARK: Requests

  override func willReceive(_ bytes: UnsafeRawBufferPointer) {
    let hasEndedOne = unsafe frames.take(bytes)
    if frames.isBetweenFrames {
      frameDeadline = nil
    } else if hasEndedOne || frameDeadline == nil {
      frameDeadline = now() + .lasting(configuration.frameSeconds)
    }
  }

  override func didBeginHeaders(stream: Int32, isRequest: Bool) {
    request.begin(stream: stream, isRequest: isRequest)
  }

  override func didReceiveField(
    stream: Int32, name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer
  ) -> Bool {
    if unsafe request.add(name: name, value: value) { return true }
    // Reset with PROTOCOL_ERROR, because nghttp2 would use INTERNAL_ERROR.
    if request.isMalformed { reset(stream: stream, NGHTTP2_PROTOCOL_ERROR) }
    return false
  }

  override func didReceiveHeaders(stream: Int32, isRequest: Bool, isLast: Bool) {
    // Trailers must end the stream.
    guard isRequest ? request.isComplete : isLast else {
      return reset(stream: stream, NGHTTP2_PROTOCOL_ERROR)
    }
    guard isRequest, streams[stream] == nil else { return }
    request.end()
    if request.isGRPC { beginCall(stream) } else { beginExchange(stream) }
  }

  private func beginCall(_ stream: Int32) {
    let route = request.route(in: configuration)
    var deadline: NIODeadline?
    if let timeout = request.timeout {
      let instant = now() + timeout
      deadline = instant
      if earliestDeadline.map({ instant < $0 }) ?? true { earliestDeadline = instant }
    }
    // Read the clock once for all calls of one socket read.
    let arrival = arrival ?? now()
    self.arrival = arrival
    let call = ServerCall(
      headers: request.headers, arrival: arrival, deadline: deadline, streamID: stream,
      route: route, session: self)
    streams[stream] = .call(call)
    mailbox.noteCall(isAlone: streams.count == 1)
    if let metrics = route.metrics {
      metrics.started.add(1, ordering: .relaxed)
      request.client(in: configuration.metrics).count(isUnary: route.unary != nil)
    }
    if let refusal = request.refusal {
      call.finish(refusal)
      return
    }
    if request.encoding == .gzip {
      call.state.readsGzip = true
      call.state.compressesResponses = request.acceptsGzip
    }
    if route.unary != nil { return }
    switch route.resolution {
    case .success(.streaming(let handler)): handler.handle(call)
    case .success(.unary): break
    case .failure(let status): call.finish(status)
    }
  }

  private func beginExchange(_ stream: Int32) {
    let exchange = HTTP2Exchange(
      stream: stream, request: request.httpRequest(peer: context.peer), session: self)
    streams[stream] = .exchange(exchange)
  }

  // MARK: Messages in

  override func didReceiveData(stream: Int32, _ bytes: UnsafeRawBufferPointer) {
    switch streams[stream] {
    case .call(let call)?: unsafe receive(bytes, on: call)
    case .exchange(let exchange)?: unsafe exchange.receive(bytes)
    case nil: consume(stream: stream, bytes.count)
    }
  }

  private func receive(_ bytes: UnsafeRawBufferPointer, on call: ServerCall) {
    if call.isFinished {
      consume(stream: call.streamID, bytes.count)
      return
    }
    if bufferedBytes >= TransportLimits.connectionBufferBytes, !call.state.isStarved,
      bufferedBytes >= responseLimit
    {
      call.state.isStarved = true
      waiting.append(call)
      hasFollowUp = true
    }
    if call.mustHold {
      call.state.hasInput = true
      // Credit the connection's window now, so that a request that waits for memory does not block other streams.
      if call.state.awaitsBudget { consumeConnection(bytes.count) }
      unsafe call.input.hold(bytes, isReturned: call.state.awaitsBudget)
      return
    }
    if !call.state.hasInput,
      let message = unsafe MessageAssembler.whole(bytes, limit: maxMessageBytes)
    {
      // Fast path: the frame is exactly one message.
      call.state.isDelivering = true
      call.route.metrics?.receivedMessages.add(1, ordering: .relaxed)
      call.receive(message)
      call.state.isDelivering = false
      consume(stream: call.streamID, bytes.count)
      return
    }
    call.state.hasInput = true
    var position = 0
    unsafe take(bytes, &position, on: call)
    if call.isFinished { position = bytes.count }
    consume(stream: call.streamID, position)
    if position < bytes.count {
      unsafe call.input.hold(
        UnsafeRawBufferPointer(rebasing: bytes[position...]), isReturned: false)
    }
    call.state.hasInput = !call.input.isEmpty
  }

  override func didReceiveEnd(stream: Int32) {
    switch streams[stream] {
    case .call(let call)?:
      call.state.hasReceivedEnd = true
      if !call.mustHold { halfClose(call) }
    case .exchange(let exchange)?: exchange.receiveEnd()
    case nil: break
    }
  }

  // MARK: Messages out

  override func read(stream: Int32, upTo limit: Int) -> ReadResult {
    switch streams[stream] {
    case .call(let call)?: return read(call, upTo: limit)
    case .exchange(let exchange)?: return exchange.read(upTo: limit)
    case nil: return .lastBytes(0)
    }
  }

  private func read(_ call: ServerCall, upTo limit: Int) -> ReadResult {
    call.state.hasResponded = true
    let count = call.state.unsentBytes
    if count > limit { return .bytes(limit) }
    if call.state.endsWithTrailers {
      if let trailers = call.trailers {
        submitTrailers(stream: call.streamID, .fields(trailers))
      } else {
        submitTrailers(stream: call.streamID, .constant(ConstantHeaders.grpcSuccess))
      }
      return .lastBytesBeforeTrailers(count)
    }
    if count > 0 { return .bytes(count) }
    call.state.isDeferred = true
    return .later
  }

  override func move(stream: Int32, count: Int, to output: inout ByteBuffer) {
    bufferedBytes -= count
    movedBytes += count
    hasSentData = true
    switch streams[stream] {
    case .call(let call)?:
      call.state.unsentBytes -= count
      call.output.move(count, to: &output)
      if call.state.awaitsWritable { noteWritable(stream) }
    case .exchange(let exchange)?:
      exchange.output.move(count, to: &output)
      if exchange.awaitsWritable { noteWritable(stream) }
    case nil: break
    }
  }

  private func noteWritable(_ stream: Int32) {
    mayBeWritable.append(stream)
    hasFollowUp = true
  }

  /// Notifies handlers whose calls have become writable, and resumes requests that were paused by unsent responses.
  override func didProduce() -> Bool {
    let resumesReading = !waiting.isEmpty && bufferedBytes < responseLimit / 2
    if mayBeWritable.isEmpty && !resumesReading { return false }
    let candidates = mayBeWritable
    mayBeWritable = []
    for stream in candidates {
      switch streams[stream] {
      case .call(let call)?:
        guard call.state.awaitsWritable else { continue }
        call.state.awaitsWritable = false
        if call.isWritable { call.onWritable?() }
      case .exchange(let exchange)?: exchange.becameWritable()
      case nil: continue
      }
    }
    if resumesReading {
      let calls = waiting
      waiting = []
      for (index, call) in calls.enumerated() {
        if bufferedBytes >= responseLimit {
          waiting.append(contentsOf: calls[index...])
          break
        }
        call.state.isStarved = false
        deliver(call)
      }
    }
    hasFollowUp = !waiting.isEmpty || !mayBeWritable.isEmpty
    return true
  }

  // MARK: Closing

  override func didSendEnd(stream: Int32) {
    // After a complete response, reset a stream on which the client is still sending (RFC 9113, section 8.1).
    let isHeard =
      switch streams[stream] {
      case .call(let call)?: call.state.hasReceivedEnd
      case .exchange(let exchange)?: exchange.hasRequest
      case nil: true
      }
    if !isHeard { reset(stream: stream, NGHTTP2_NO_ERROR) }
  }

  /// Resets the streams that have unsent responses, and returns whether there were any. Call it only while the socket
  /// has room, so that these are the streams for which the client grants no window.
  func resetUnreadStreams() -> Bool {
    let calls = openCalls.filter { $0.state.unsentBytes > 0 }.map(\.streamID)
    let exchanges = openExchanges.filter { $0.output.byteCount > 0 }.map(\.stream)

    // After this error code, etcd's clients resume their watches.
    for stream in calls + exchanges { reset(stream: stream, NGHTTP2_INTERNAL_ERROR) }
    return !(calls + exchanges).isEmpty
  }

  override func didDropHeaders(stream: Int32) { reset(stream: stream, NGHTTP2_INTERNAL_ERROR) }

  override func didClose(stream: Int32, code: UInt32) {
    guard let closed = streams.removeValue(forKey: stream) else { return }
    switch closed {
    case .call(let call):
      dropOutput(of: call)
      if !call.isFinished {
        if !call.state.hasResponded { countEarlyReset() }
        count(call, endedWith: .cancelled)
        call.cancel(CallStatus(.cancelled, "context canceled"))
      }
      call.releaseHandlers()
      // A complete request keeps its memory reservation, because its handler may still be executing it.
      if call.state.hasInput { dropInput(of: call) } else { call.recount() }
      call.session = nil
    case .exchange(let exchange):
      bufferedBytes -= exchange.output.byteCount
      if !exchange.hasResponded { countEarlyReset() }
      exchange.close()
    }
  }

  /// Limits the streams that a client cancels before their response, because they cause work without counting as
  /// concurrent streams (CVE-2023-44487). Cancelling later is the usual way to end a watch or a keep-alive.
  private func countEarlyReset() {
    // The streams of a lost connection are not the client's resets.
    if failure == nil, resets.count(now()) { sendEnhanceYourCalm("too_many_resets") }
  }

  override func didReceivePing() {
    let isIdle = streams.count == 0
    if hasSentData {
      hasSentData = false
      pings.didSendData()
    }
    if pings.isExcessive(at: now(), isIdle: isIdle, configuration.keepalive) {
      sendEnhanceYourCalm("too_many_pings")
    }
  }

  override func didFinishReceiving() {
    arrival = nil
    if assembledBytes > 0 || !shortRequests.isEmpty { boundShortRequests() }
  }

  /// Records the metrics of a finished call.
  func count(_ call: ServerCall, endedWith code: StatusCode) {
    guard let metrics = call.route.metrics else { return }
    metrics.ended(code, after: now() - call.arrival)
  }

  override func didReceiveIdleFrame() {
    if idleFrames.count(now()) { sendEnhanceYourCalm("too_many_idle_frames") }
  }

  /// Closes the connection of an abusive client with ENHANCE_YOUR_CALM.
  func sendEnhanceYourCalm(_ text: String) {
    if closesAfterFlush { return }
    submitGoAway(NGHTTP2_ENHANCE_YOUR_CALM, text)
    closesAfterFlush = true
    exceededLimit = "the client exceeds a limit of HTTP/2: \(text)"
  }

  /// Cancels all calls, because the socket has closed.
  func connectionLost() {
    fail("the connection is closed")
    for stream in streams.numbers { didClose(stream: stream, code: 0) }
    shortRequests = []
    waiting = []
  }

  private func call(_ stream: Int32) -> ServerCall? {
    guard case .call(let call)? = streams[stream] else { return nil }
    return call
  }
}
