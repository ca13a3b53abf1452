internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import NIOHTTP1
internal import Synchronization

/// Serves HTTP/1.1 requests one at a time. Request bodies are buffered up to a limit, and responses are whole or
/// chunked.
///
/// `@unchecked Sendable`: confined to the channel's event loop.
final class HTTP1ServerHandler: ChannelInboundHandler, ServerConnection, @unchecked Sendable {
  typealias InboundIn = HTTPServerRequestPart
  typealias OutboundOut = ByteBuffer

  private enum State {
    case idle
    case receiving(HTTPRequest)
    case refusing
    case responding
    case closing
  }

  let channel: any Channel
  let acceptor: ConnectionAcceptor
  private let peer: PeerIdentity
  let mailbox: EventLoopMailbox
  let delivery: StalledClientMonitor
  private let log: ConnectionLog
  /// The request handler, stored separately so that each request need not copy the large configuration struct.
  private let http: (any HTTPHandler)?
  let metrics: TransportMetrics
  let bodyLimit: Int
  var sentBytes = 0
  var context: ChannelHandlerContext?
  private var state = State.idle
  /// The request parser, which pauses while a response is in progress.
  var reader: HTTP1RequestReader?
  /// The received part of the current request's body.
  private var body: Bytes = []
  /// The memory reservation of a large request, possibly still pending, and later that of its response.
  var allowance: RequestAllowance?
  var responder: HTTPResponder?
  /// Takes all input after a 101 response.
  var upgrade: (any UpgradedProtocol)?
  var keepsAlive = true
  /// Whether the response must have no body, because the client would parse it as the next response.
  var lacksBody = false
  var isShuttingDown = false
  /// Whether the body is flushed as it is written, and whether it uses the chunked transfer coding.
  var isStreamed = false
  var isChunked = false
  /// The unsent response head. It is sent together with the start of the body, which saves a TLS record and a system
  /// call.
  var head = ByteBuffer()
  var version = HTTPVersion.http1_1
  /// The idle timer. It is not reset for each request, but checks `waitsSince` when it fires.
  private var timer: ConnectionTimers.Timer?
  /// When the wait for the current request started. Nil while a response is in progress.
  private var waitsSince: NIODeadline?
  /// The parsed parts of pipelined requests.
  private var pipelined = CircularBuffer<HTTPServerRequestPart>()
  private var isTakingPipelined = false
  /// Whether the parser has failed. No later input is read.
  private var isMalformed = false
  /// The unsent part of the response, and whether it is the last.
  var output = SendQueue()
  var hasEnded = false
  /// The number of bytes written since the connection last yielded the event loop. The next two flags are set while it
  /// waits for a time slice from the write scheduler, and while it runs in one.
  var bytesInSlice = 0
  var waitsForSlice = false
  var isInSlice = false
  var isWriting = false

  private static let malformed = Bytes("the request is malformed\n".utf8)

  init(
    channel: any Channel, acceptor: ConnectionAcceptor, peer: PeerIdentity,
    mailbox: EventLoopMailbox, log: ConnectionLog
  ) {
    self.channel = channel
    self.acceptor = acceptor
    self.peer = peer
    self.mailbox = mailbox
    self.log = log
    delivery = acceptor.delivery(to: channel, log)
    http = acceptor.configuration.http
    metrics = acceptor.configuration.metrics
    bodyLimit = acceptor.configuration.bodyLimit
  }

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    if !acceptor.registry.add(self) {
      isShuttingDown = true
      beginShutdown()
    }
    expectRequest()
  }

  func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

  func channelInactive(context: ChannelHandlerContext) {
    mailbox.timers.cancel(timer)
    acceptor.registry.remove(self)
    delivery.end()
    output.removeAll()
    head = ByteBuffer()
    hasEnded = false
    (body, allowance, upgrade) = ([], nil, nil)
    state = .closing
    self.context = nil
    if let lost = responder {
      responder = nil
      // Notify asynchronously: the handler may be in the middle of responding, and set `onCancel` only afterwards.
      context.eventLoop.execute { lost.peerLost() }
    }
    context.fireChannelInactive()
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event as? ChannelEvent == .inputClosed {
      log.closingByClient()
      delivery.hasClientEnded = true
      mailbox.closeScheduler.wait {
        // A client that has only half-closed can still receive a complete response.
        if self.hasEnded { self.keepsAlive = false } else { self.delivery.finish() }
      }
    }
    context.fireUserInboundEventTriggered(event)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    log.closing(after: error)
    if isClientGone(error) { return }
    guard error is HTTPParserError || error is ByteToMessageDecoderError else {
      context.close(promise: nil)
      return
    }
    isMalformed = true
    if pipelined.isEmpty { refuseMalformed() }
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    if context.channel.isWritable { resume() }
    context.fireChannelWritabilityChanged()
  }

  // MARK: Requests

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let part = unwrapInboundIn(data)
    mailbox.noteRead(self)
    if isResponding { pipelined.append(part) } else { take(part) }
  }

  var isIdle: Bool { if case .idle = state { true } else { false } }
  /// Whether a response is in progress, so that further requests must wait.
  var isResponding: Bool { if case .responding = state { true } else { false } }
  /// Whether a large request is waiting to reserve memory for its body.
  var awaitsBudget: Bool { allowance?.isWaiting ?? false }

  /// Handles a request from the fast parser.
  /// - Parameter isWhole: whether it includes its body. Otherwise the body follows through `take`.
  func take(_ request: HTTPRequest, isWhole: Bool) {
    mailbox.noteRead(self)
    (keepsAlive, version, lacksBody) = (true, .http1_1, request.method == "HEAD")
    guard isWhole else { return receive(request) }
    metrics.receivedBytes.add(request.body.count, ordering: .relaxed)
    dispatch(request)
  }

  func take(_ part: HTTPServerRequestPart) {
    if awaitsBudget { return pipelined.append(part) }
    switch (part, state) {
    case (.head(let head), .idle):
      begin(head)
    case (.body(let bytes), .receiving):
      if refuseIfTooLong(body.count + bytes.readableBytes) { return }
      metrics.receivedBytes.add(bytes.readableBytes, ordering: .relaxed)
      body.append(contentsOf: bytes.readableBytesView)
      if allowance == nil, body.count > RequestBudget.shortBytes { reserveBudget() }
    case (.end, .receiving(var request)):
      swap(&request.body, &body)
      dispatch(request)
    default: break
    }
  }

  /// Waits for a request's body, and restarts the idle timeout.
  private func receive(_ request: HTTPRequest) {
    state = .receiving(request)
    waitsSince = .now()
  }

  private func reserveBudget() {
    guard case .receiving(let request) = state else { return }
    let length = request.lengthToExpect(acceptor.configuration.limit(for: request).bytes)
    allowance = acceptor.requests.reserve(for: length) { [weak self] in
      guard let self else { return }
      self.mailbox.execute { self.budgetDecided() }
    }
    if allowance == nil { rejectAsOverloaded() }
    guard awaitsBudget else { return reserveBody() }
    // Suspend the idle timeout, because the server causes this delay.
    waitsSince = nil
    reader?.pause()
  }

  /// Reserves capacity for the whole body, because an array's own doubling could take twice as much.
  private func reserveBody() {
    guard case .receiving(let request) = state, let length = request.declaredLength else { return }
    body.reserveCapacity(min(length, acceptor.configuration.limit(for: request).bytes))
  }

  private func budgetDecided() {
    mailbox.assertInEventLoop()
    guard awaitsBudget else { return }
    allowance?.isWaiting = false
    if allowance?.isGranted == true {
      reserveBody()
      expectRequest()
    } else {
      rejectAsOverloaded()
    }
    takePipelined()
    reader?.resume()
  }

  private func begin(_ head: HTTPRequestHead) {
    lacksBody = head.method == .HEAD
    version = head.version
    // SwiftNIO's parser stops after an Upgrade request, which Java's client sends, and after CONNECT.
    keepsAlive =
      head.isKeepAlive && head.method != .CONNECT && !head.headers.contains(name: "upgrade")
    let (server, target) = head.target
    var headers = Headers()
    headers.reserve(512)
    if let server { headers.append("host", server) }
    for (name, value) in head.headers {
      headers.append(ByteString(name), Self.withoutSpaceAtEnd(ByteString(value)))
    }
    guard headers.byteCount <= TransportLimits.headerListBytes else {
      refuse(431, Bytes("the header fields are too large\n".utf8))
      return
    }
    // Prevent request smuggling: a proxy could disagree about the end of the body with other codings or with HTTP/1.0.
    let codings = headers.all(named: "transfer-encoding")
    guard codings.isEmpty || version == .http1_1 && codings.map({ $0.lowercased() }) == ["chunked"]
    else { return refuse(400, Self.malformed) }
    receive(
      HTTPRequest(
        method: ByteString(head.method.rawValue), target: target, headers: headers, peer: peer))
    // An HTTP/1.0 client would mistake `100 Continue` for the final response.
    if version == .http1_1, headers.first(named: "expect")?.lowercased() == "100-continue" {
      let length = headers.first(named: "content-length").flatMap { Int($0) } ?? 0
      if refuseIfTooLong(length) { return }
      let interim = ByteBuffer(string: "HTTP/1.1 100 Continue\r\n\r\n")
      context?.writeAndFlush(wrapOutboundOut(interim), promise: nil)
    }
  }

  /// Strips trailing whitespace, which the parser wrongly keeps in a field value (RFC 9110, section 5.5).
  private static func withoutSpaceAtEnd(_ value: ByteString) -> ByteString {
    var value = value
    while let last = value.utf8.last, last == 0x20 || last == 0x09 {
      value.removeLast()
    }
    return value
  }

  private func dispatch(_ request: HTTPRequest) {
    mailbox.assertInEventLoop()
    waitsSince = nil
    state = .responding
    let responder = HTTPResponder(
      sink: self, mailbox: mailbox, requests: acceptor.requests)
    if let allowance {
      allowance.settle(at: request.body.count)
      responder.allowance = allowance
      self.allowance = nil
    }
    self.responder = responder
    if let http {
      http.handle(request, responder: responder)
    } else {
      responder.respond(
        status: 404, headers: [("content-type", "text/plain")],
        body: Bytes("404 page not found\n".utf8))
    }
  }

  /// Responds with 400. Call it only after all earlier requests have their responses.
  private func refuseMalformed() {
    switch state {
    case .responding, .refusing, .closing: return
    case .idle: lacksBody = false
    case .receiving: break
    }
    refuse(400, Self.malformed)
  }

  /// Rejects the request if its body may not have `length` bytes, and returns whether it did.
  private func refuseIfTooLong(_ length: Int) -> Bool {
    guard length > bodyLimit, case .receiving(let request) = state else { return false }
    let limit = acceptor.configuration.limit(for: request)
    guard length > limit.bytes else { return false }
    refuse(413, limit.response.body, contentType: limit.response.contentType)
    return true
  }

  private func rejectAsOverloaded() {
    delivery.expectsInput = true
    refuse(
      429, RequestBudget.response.body, contentType: ByteString(RequestBudget.response.contentType))
  }

  func endStalledRequests() {
    channel.eventLoop.execute {
      guard case .receiving = self.state, let allowance = self.allowance, !allowance.isWaiting
      else { return }
      if allowance.hasStalled(at: self.body.count, .now()) { self.rejectAsOverloaded() }
    }
  }

  /// Rejects a request without reading the rest of it, and closes the connection.
  private func refuse(_ status: Int, _ body: Bytes, contentType: ByteString = "text/plain") {
    log.closing(because: "a request was rejected with \(status)")
    keepsAlive = false
    state = .refusing
    (self.body, allowance) = ([], nil)
    sendResponse(status, body, contentType: contentType)
  }

  private func sendResponse(_ status: Int, _ body: Bytes, contentType: ByteString = "text/plain") {
    begin(
      status: status, headers: RequestBudget.headers(of: status, contentType),
      bodyLength: body.count)
    write(body)
    end()
  }

  /// Continues with the next request, or closes the connection.
  func didRespond() {
    // Stop if a write has closed the connection, because the next request's handler would never be notified of that.
    if case .closing = state { return }
    if allowance != nil { allowance = nil }
    if keepsAlive, !isShuttingDown {
      state = .idle
      expectRequest()
      if isTakingPipelined { return }
      takePipelined()
    } else {
      log.closing(because: "the connection was not kept alive after a response")
      finishConnection()
    }
    reader?.resume()
  }

  private func takePipelined() {
    // `isTakingPipelined` prevents recursion through synchronous responses, because a client may pipeline thousands of
    // requests.
    guard !pipelined.isEmpty || isMalformed else { return }
    isTakingPipelined = true
    defer { isTakingPipelined = false }
    while !pipelined.isEmpty {
      if isResponding || awaitsBudget { return }
      take(pipelined.removeFirst())
    }
    if isMalformed { refuseMalformed() }
  }

  private func expectRequest() {
    waitsSince = .now()
    if timer == nil { scheduleIdleCheck(after: idleTimeout) }
  }

  private var idleTimeout: TimeAmount { .lasting(acceptor.configuration.httpIdleSeconds) }

  private func scheduleIdleCheck(after pause: TimeAmount) {
    if context == nil { return }
    timer = mailbox.timers.set(for: .now() + pause) {
      self.timer = nil
      guard let start = self.waitsSince else { return }
      let rest = start + self.idleTimeout - .now()
      guard rest <= .zero else { return self.scheduleIdleCheck(after: rest) }
      self.log.closing(because: "the client sent no request in time")
      // Close gracefully, because a large response may still be in transit.
      self.finishConnection()
    }
  }

  // MARK: Closing

  private func finishConnection() {
    state = .closing
    mailbox.timers.cancel(timer)
    delivery.finish()
  }

  /// Makes the current or next response the last one.
  func askClientToLeave() {
    log.closingOnRequest()
    isShuttingDown = true
  }

  func beginShutdown() {
    channel.eventLoop.execute {
      self.askClientToLeave()
      guard case .idle = self.state else { return }
      if self.delivery.hasRest || self.acceptor.tls != nil {
        self.finishConnection()
      } else {
        self.closeNow()
      }
    }
  }

  func closeNow() { channel.closeAtOnce() }
}

extension HTTPRequestHead {
  /// The path with the query, and the host if the target is in absolute form (RFC 9112, section 3.2.2).
  fileprivate var target: (server: ByteString?, path: ByteString) {
    let uri = ByteString(self.uri)
    if uri.hasPrefix("/") { return (nil, uri) }
    for scheme: ByteString in ["http://", "https://"] where uri.lowercased().hasPrefix(scheme) {
      let rest = uri.dropFirst(scheme.count)
      let end = rest.firstIndex { $0 == "/" || $0 == "?" } ?? rest.endIndex
      let path = ByteString(rest[end...])
      return (ByteString(rest[..<end]), path.hasPrefix("/") ? path : "/" + path)
    }
    return (nil, uri)
  }
}
