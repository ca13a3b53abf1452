internal import CKeelsonNGHTTP2
internal import KeelsonPrimitives
internal import NIOCore

/// The client's end of an HTTP/2 connection, without a socket.
final class HTTP2ClientSession: HTTP2Session {
  private var calls: [Int32: ClientCall] = [:]
  private var lastCall: ClientCall?
  private var response = ResponseHead()
  /// The cached headers of the last call without metadata or a deadline.
  private var usual: (path: String, fields: Headers) = ("", [])
  private let configuration: ClientConfiguration
  private let scheme: String
  private let authority: String
  /// The earliest deadline or liveness check of any call.
  private var earliestCheck: NIODeadline?
  private var keepalive: ClientKeepalive
  /// Whether the server's initial SETTINGS frame has arrived.
  private(set) var hasSettings = false
  /// Whether a ping has gone unacknowledged, so that no new call should use this connection.
  private(set) var isUnresponsive = false
  /// The status for new calls after a GOAWAY.
  private(set) var goAway: CallStatus?

  /// The granularity of deadline checks.
  private static let deadlineStep = TimeAmount.milliseconds(5)

  init(
    configuration: ClientConfiguration, authority: String, mailbox: EventLoopMailbox,
    now: @escaping @Sendable () -> NIODeadline = { NIODeadline.now() }
  ) {
    self.configuration = configuration
    scheme = configuration.tls == nil ? "http" : "https"
    self.authority = configuration.authority ?? authority
    keepalive = ClientKeepalive(configuration, at: now())
    super.init(
      isServer: false,
      settings: [
        (NGHTTP2_SETTINGS_ENABLE_PUSH, 0),
        (NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, UInt32(TransportLimits.streamWindowBytes)),
        (NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, UInt32(TransportLimits.headerListBytes)),
      ],
      connectionWindow: TransportLimits.connectionWindowBytes, mailbox: mailbox, now: now)
  }

  override var openStreams: Int { calls.count }

  var takesCalls: Bool { goAway == nil && !closesAfterFlush && canRequest }

  // MARK: Calls

  /// Sends a call's headers; its messages follow as they are put into `output`.
  func start(_ call: ClientCall) {
    // The call was cancelled before it started.
    if call.isEnded { return }
    guard takesCalls else {
      call.end(goAway ?? CallStatus(.unavailable, failure ?? "the connection is closed"))
      return
    }
    if calls.isEmpty { keepalive.expect(at: now()) }
    if let deadline = call.deadline {
      let instant = now()
      if deadline <= instant {
        call.end(CallStatus(.deadlineExceeded, "context deadline exceeded"))
        return
      }
      let check = call.begin(at: instant, deadline, probes: configuration.probesSilentServers)
      if earliestCheck.map({ check < $0 }) ?? true { earliestCheck = check }
    }
    guard
      let stream = submitHeaders(
        stream: nil, .fields(requestFields(call)), hasBody: !call.isHalfClosed)
    else {
      call.end(CallStatus(.unavailable, "the connection accepts no more calls"))
      return
    }
    call.streamID = stream
    calls[stream] = call
  }

  /// Returns a call's request headers, reusing the cached list if possible.
  private func requestFields(_ call: ClientCall) -> Headers {
    let isUsual = call.headers.isEmpty && call.deadline == nil && call.plain == nil
    if isUsual, call.path == usual.path { return usual.fields }
    let fields = newRequestFields(call)
    if isUsual { usual = (call.path, fields) }
    return fields
  }

  private func newRequestFields(_ call: ClientCall) -> Headers {
    var fields = Headers()
    fields.reserve(320)
    fields.append(":method", ByteString(call.plain?.method ?? "POST"))
    fields.append(":scheme", ByteString(scheme))
    fields.append(":path", ByteString(call.path))
    fields.append(":authority", ByteString(authority))
    if call.plain != nil {
      fields.append(call.headers)
      return fields
    }
    fields.append("content-type", "application/grpc")
    fields.append("user-agent", ByteString(configuration.userAgent))
    fields.append("te", "trailers")
    if configuration.compressesMessages {
      fields.append("grpc-encoding", "gzip")
      fields.append("grpc-accept-encoding", "gzip")
    }
    if let deadline = call.deadline {
      fields.append("grpc-timeout", ByteString(GRPCTimeout.format(deadline - now())))
    }
    fields.append(call.headers)
    return fields
  }

  func send(_ message: Bytes, on call: ClientCall) {
    guard !call.isEnded, !call.isHalfClosed else { return }
    if call.plain != nil {
      call.output.append(message, .none)
    } else if configuration.compressesMessages {
      call.output.append(Gzip.compress(message), .gzip)
    } else {
      call.output.append(message, .identity)
    }
    scheduleSend(call)
  }

  func halfClose(_ call: ClientCall) {
    guard !call.isEnded, !call.isHalfClosed else { return }
    call.isHalfClosed = true
    scheduleSend(call)
  }

  /// Cancels a call, and resets its stream.
  func cancel(_ call: ClientCall, _ status: CallStatus) {
    guard !call.isEnded else { return }
    call.output.removeAll()
    if call.streamID != 0 { reset(stream: call.streamID, NGHTTP2_CANCEL) }
    call.end(status)
  }

  /// Pauses or resumes the stream's flow-control window updates.
  func setPaused(_ call: ClientCall, _ isPaused: Bool) {
    call.isPaused = isPaused
    guard !isPaused, calls[call.streamID] === call else { return }
    consumeStream(call.streamID, call.unconsumed)
    call.unconsumed = 0
    needsFlush()
  }

  private func scheduleSend(_ call: ClientCall) {
    if call.isDeferred {
      call.isDeferred = false
      resume(stream: call.streamID)
    } else {
      needsFlush()
    }
  }

  override func read(stream: Int32, upTo limit: Int) -> ReadResult {
    guard let call = call(stream) else { return .lastBytes(0) }
    let count = call.output.byteCount
    if count > limit { return .bytes(limit) }
    if call.isHalfClosed { return .lastBytes(count) }
    if count > 0 { return .bytes(count) }
    call.isDeferred = true
    return .later
  }

  override func move(stream: Int32, count: Int, to output: inout ByteBuffer) {
    guard let call = call(stream) else { return }
    call.output.move(count, to: &output)
    call.isSent = true
    call.onSent?(count)
  }

  // MARK: Responses

  override func didBeginHeaders(stream: Int32, isRequest: Bool) { response.begin() }

  override func didReceiveField(
    stream: Int32, name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer
  ) -> Bool {
    unsafe response.add(name: name, value: value)
  }

  override func didReceiveHeaders(stream: Int32, isRequest: Bool, isLast: Bool) {
    keepalive.didReceiveResponse()
    guard let call = call(stream) else { return }
    if let plain = call.plain {
      if response.isFinal, let status = response.httpStatus { plain.onStatus(status) }
      return
    }
    let status = response.status(isFirst: !call.hasResponse)
    if response.isFinal || call.hasResponse { call.hasResponse = true }
    if response.isCompressed { call.acceptsCompressed = true }
    if let status, call.status == nil { call.status = status }
  }

  override func didReceiveData(stream: Int32, _ bytes: UnsafeRawBufferPointer) {
    consumeConnection(bytes.count)
    guard let call = call(stream), !call.isEnded, call.status == nil else {
      consumeStream(stream, bytes.count)
      return
    }
    if call.plain != nil {
      call.onMessage(unsafe Bytes(bytes))
      return consumeStream(stream, bytes.count)
    }
    var position = 0
    do throws(CallStatus) {
      while !call.isEnded,
        let (body, isCompressed) = try unsafe call.assembler.next(bytes, &position)
      {
        guard isCompressed else {
          call.onMessage(body)
          continue
        }
        guard call.acceptsCompressed else {
          throw CallStatus(
            .internalError, "grpc: compressed flag set with identity or empty encoding")
        }
        call.onMessage(try Gzip.decompress(body, limit: configuration.maxMessageBytes))
      }
    } catch {
      cancel(call, error)
    }
    if call.isPaused {
      call.unconsumed += bytes.count
    } else {
      consumeStream(stream, bytes.count)
    }
  }

  override func didReceiveEnd(stream: Int32) {
    guard let call = call(stream) else { return }
    if call.plain != nil { call.status = CallStatus(.ok, "") }
    if !call.assembler.isBetweenMessages, call.status == nil || call.status?.code == .ok {
      call.status = CallStatus(.internalError, "unexpected EOF: the last message is cut short")
    }
    call.end(call.status ?? CallStatus(.internalError, "the server ended without trailers"))
    if !call.isHalfClosed {
      call.output.removeAll()
      reset(stream: stream, NGHTTP2_CANCEL)
    }
  }

  override func didDropHeaders(stream: Int32) {
    // Set a permanent error: nghttp2 reports a refused stream, which callers would retry in vain.
    call(stream)?.status = CallStatus(.internalError, "the request's header list is too large")
  }

  override func didClose(stream: Int32, code: UInt32) {
    guard let call = calls.removeValue(forKey: stream) else { return }
    if lastCall === call { lastCall = nil }
    // The server has not processed a refused stream. That includes streams above the last stream ID of a GOAWAY.
    if code == NGHTTP2_REFUSED_STREAM.rawValue { call.isSent = false }
    call.end(call.status ?? Self.status(forReset: code))
  }

  /// Maps a RST_STREAM error code to a status, as in gRPC's `PROTOCOL-HTTP2.md`, "Errors".
  private static func status(forReset code: UInt32) -> CallStatus {
    let text = "stream terminated by RST_STREAM with error code \(code)"
    switch code {
    case NGHTTP2_REFUSED_STREAM.rawValue: return CallStatus(.unavailable, text)
    case NGHTTP2_CANCEL.rawValue: return CallStatus(.cancelled, text)
    case NGHTTP2_ENHANCE_YOUR_CALM.rawValue: return CallStatus(.resourceExhausted, text)
    case NGHTTP2_INADEQUATE_SECURITY.rawValue: return CallStatus(.permissionDenied, text)
    default: return CallStatus(.internalError, text)
    }
  }

  // MARK: The connection

  override func didReceiveIdleFrame() { hasSettings = true }

  override func didFinishReceiving() { keepalive.heard(at: now()) }

  override func didReceiveGoAway(code: UInt32, text: String) {
    let reason = text.isEmpty ? "the server closes the connection" : "the server says: \(text)"
    goAway = CallStatus(.unavailable, reason)
  }

  /// When `tick` must be called next.
  var nextWake: NIODeadline {
    min(earliestCheck ?? .distantFuture, keepalive.nextWake(isWaiting: !calls.isEmpty))
  }

  /// Ends calls whose deadline has passed, and pings a silent server.
  func tick() {
    let instant = now()
    if let earliest = earliestCheck, earliest <= instant { checkCalls(instant) }
    // Ping only while calls are open, because servers count other pings as abuse.
    switch keepalive.tick(at: instant, isWaiting: !calls.isEmpty) {
    case .nothing: break
    case .ping: submitPing()
    case .giveUp: fail(Self.unresponsive)
    }
  }

  static let unresponsive = "the server does not respond to a ping"

  private func checkCalls(_ instant: NIODeadline) {
    var next: NIODeadline?
    for call in Array(calls.values) {
      guard let deadline = call.deadline, !call.isEnded else { continue }
      if deadline <= instant {
        cancel(call, CallStatus(.deadlineExceeded, "context deadline exceeded"))
      } else if call.nextCheck <= instant {
        checkLiveness(call, instant)
      }
      if call.isEnded { continue }
      let check = min(call.nextCheck, deadline)
      if next.map({ check < $0 }) ?? true { next = check }
    }
    earliestCheck = next.map { max($0, instant + Self.deadlineStep) }
  }

  /// Checks the server's liveness, and fails a retryable call early if the server does not acknowledge pings.
  private func checkLiveness(_ call: ClientCall, _ instant: NIODeadline) {
    switch keepalive.verdict(patience: call.patience, since: call.startedAt, at: instant) {
    case .wait(let until): call.nextCheck = until
    case .ping:
      submitPing()
      call.nextCheck = instant + call.patience
    case .gone:
      isUnresponsive = true
      call.nextCheck = .distantFuture
      if call.isRepeatable { cancel(call, CallStatus(.unavailable, Self.unresponsive)) }
    }
  }

  /// Fails all calls, because the socket is closed or closing.
  func connectionLost(_ status: CallStatus) {
    fail(status.message)
    let ended = calls
    calls = [:]
    lastCall = nil
    for call in ended.values { call.end(call.status ?? status) }
  }

  private func call(_ stream: Int32) -> ClientCall? {
    if let lastCall, lastCall.streamID == stream { return lastCall }
    lastCall = calls[stream]
    return lastCall
  }
}
