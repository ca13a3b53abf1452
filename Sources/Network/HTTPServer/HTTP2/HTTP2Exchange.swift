internal import CKeelsonNGHTTP2
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore

/// A plain HTTP/2 request, as opposed to a gRPC call, and its response.
///
/// `@unchecked Sendable`: confined to the connection's event loop.
final class HTTP2Exchange: HTTPResponseSink, @unchecked Sendable {
  let stream: Int32
  var output = SendQueue()
  private(set) var awaitsWritable = false
  /// Whether the response is complete, or its start has been sent.
  private(set) var hasResponded = false
  private var request: HTTPRequest
  /// The memory reservation of a large request, possibly still pending, and later that of its response.
  private var allowance: RequestAllowance?
  /// The number of this request's body bytes that are included in the session's `assembledBytes`.
  private(set) var countedBytes = 0
  /// The number of received bytes not yet credited to the stream's flow-control window.
  private var unread = 0
  private weak var session: HTTP2ServerSession?
  private var responder: HTTPResponder?
  private var hasBegun = false
  private var hasBody = false
  private var hasEnded = false
  private var isDeferred = false
  private var isRefused = false
  private(set) var hasRequest = false
  private let isHead: Bool

  init(stream: Int32, request: HTTPRequest, session: HTTP2ServerSession) {
    self.stream = stream
    self.request = request
    self.session = session
    isHead = request.method == "HEAD"
  }

  // MARK: The request

  func receive(_ bytes: UnsafeRawBufferPointer) {
    guard let session else { return }
    // Credit the connection's window now, so that a request that waits for memory does not block other streams.
    session.consumeConnection(bytes.count)
    unread += bytes.count
    defer { creditStreamWindow() }
    if isRefused { return }
    let count = request.body.count + bytes.count
    if count > session.configuration.bodyLimit {
      let limit = session.configuration.limit(for: request)
      if count > limit.bytes { return refuse(413, limit.response) }
    }
    unsafe request.body.append(contentsOf: bytes)
    if request.body.count > RequestBudget.shortBytes {
      if allowance == nil { reserveBudget(session) }
      // A body that exceeds its `content-length` is malformed (RFC 9113, section 8.1.1).
      if let allowance, !allowance.covers(request.body.count) {
        forget()
        session.reset(stream: stream, NGHTTP2_PROTOCOL_ERROR)
      }
    }
    recount()
  }

  private var awaitsBudget: Bool { allowance?.isWaiting ?? false }

  private func reserveBudget(_ session: HTTP2ServerSession) {
    let mailbox = session.mailbox
    let length = request.lengthToExpect(session.configuration.limit(for: request).bytes)
    allowance = session.requests.reserve(for: length, from: ObjectIdentifier(session)) {
      [weak self] in
      guard let self else { return }
      mailbox.execute { self.budgetDecided() }
    }
    if allowance == nil { rejectAsOverloaded() } else if !awaitsBudget { reserveBody(session) }
  }

  /// Reserves capacity for the whole body, because an array's own doubling could take twice as much.
  private func reserveBody(_ session: HTTP2ServerSession) {
    guard let length = request.declaredLength else { return }
    let limit = session.configuration.limit(for: request)
    request.body.reserveCapacity(min(length, limit.bytes))
  }

  private func budgetDecided() {
    session?.mailbox.assertInEventLoop()
    guard awaitsBudget else { return }
    allowance?.isWaiting = false
    if allowance?.isGranted != true {
      rejectAsOverloaded()
    } else if let session {
      reserveBody(session)
    }
    creditStreamWindow()
    if hasRequest { dispatch() }
    session?.needsFlush()
  }

  /// Credits the stream's flow-control window, unless the request is waiting for a memory reservation.
  private func creditStreamWindow() {
    if awaitsBudget { return }
    session?.consumeStream(stream, unread)
    unread = 0
  }

  private func recount() {
    let bytes = allowance == nil ? request.body.count : 0
    session?.assembledBytes += bytes - countedBytes
    countedBytes = bytes
  }

  /// Rejects the request with 429, because the server's memory budget for requests is exhausted.
  func rejectAsOverloaded() { refuse(429, RequestBudget.response) }

  /// Rejects a large request whose upload has stalled.
  func endIfStalled(_ now: NIODeadline) {
    guard !hasRequest, let allowance, !allowance.isWaiting else { return }
    if allowance.hasStalled(at: request.body.count, now) { rejectAsOverloaded() }
  }

  func receiveEnd() {
    session?.mailbox.assertInEventLoop()
    hasRequest = true
    if !awaitsBudget { dispatch() }
  }

  private func dispatch() {
    guard let session, !isRefused, responder == nil else { return }
    let lengths = request.headers.all(named: "content-length")
    guard lengths.allSatisfy({ RequestHeaderRules.length($0) == request.body.count }) else {
      return session.reset(stream: stream, NGHTTP2_PROTOCOL_ERROR)
    }
    let responder = HTTPResponder(
      sink: self, mailbox: session.mailbox, requests: session.requests)
    self.responder = responder
    allowance?.settle(at: request.body.count)
    responder.allowance = allowance
    allowance = nil
    let whole = request
    request.body = []
    recount()
    if let handler = session.configuration.http {
      handler.handle(whole, responder: responder)
    } else {
      responder.respond(status: 404, headers: [("content-type", "text/plain")], body: [])
    }
  }

  private func forget() {
    isRefused = true
    request.body = []
    allowance = nil
    recount()
  }

  private func refuse(_ status: Int, _ response: (contentType: ByteString, body: Bytes)) {
    forget()
    begin(
      status: status, headers: RequestBudget.headers(of: status, response.contentType),
      bodyLength: response.body.count)
    write(response.body)
    end()
  }

  // MARK: The response

  private static let success: Headers = [(":status", "200")]

  var isWritable: Bool {
    guard let session, output.byteCount > 0, !session.canBuffer(output.byteCount) else {
      return true
    }
    awaitsWritable = true
    return false
  }

  func becameWritable() {
    guard awaitsWritable else { return }
    awaitsWritable = false
    if isWritable { responder?.onWritable?() }
  }

  func begin(status: Int, headers: Headers, bodyLength: Int?) {
    guard let session, !hasBegun else { return }
    hasBegun = true
    if status == 503 { session.hasRefusedRequest = true }
    var fields = status == 200 ? Self.success : [(ByteString(":status"), ByteString(status))]
    fields.append(headers)
    let allowsBody = status != 204 && status != 304
    if let bodyLength, allowsBody { fields.append("content-length", ByteString(bodyLength)) }
    hasBody = bodyLength != 0 && !isHead && allowsBody
    _ = session.submitHeaders(stream: stream, .fields(fields), hasBody: hasBody)
  }

  func write(_ bytes: Bytes) {
    guard let session, hasBody, !hasEnded else { return }
    output.append(bytes, .none)
    session.bufferedBytes += bytes.count
    scheduleSend()
  }

  func end() {
    hasEnded = true
    hasResponded = true
    scheduleSend()
  }

  func keep(_ room: RequestAllowance) { allowance = room }

  func abort() {
    // Do not count this reset against the client's rate limit.
    hasResponded = true
    session?.reset(stream: stream, NGHTTP2_INTERNAL_ERROR)
  }

  private func scheduleSend() {
    if isDeferred {
      isDeferred = false
      session?.resume(stream: stream)
    } else {
      session?.needsFlush()
    }
  }

  func read(upTo limit: Int) -> HTTP2Session.ReadResult {
    hasResponded = true
    let count = output.byteCount
    if count > limit { return .bytes(limit) }
    if hasEnded { return .lastBytes(count) }
    if count > 0 { return .bytes(count) }
    isDeferred = true
    return .later
  }

  func close() {
    request.body = []
    allowance = nil
    recount()
    output.removeAll()
    session = nil
    let lost = responder
    responder = nil
    lost?.peerLost()
  }
}
