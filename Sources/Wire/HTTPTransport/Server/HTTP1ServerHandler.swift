internal import NIOCore
internal import NIOHTTP1
internal import Primitives
internal import Synchronization

/// Serves HTTP/1.1: one request after the other, bodies whole and bounded, answers whole or chunked.
final class HTTP1ServerHandler: ChannelInboundHandler, ServerConnection, @unchecked Sendable {
  typealias InboundIn = HTTPServerRequestPart
  typealias OutboundOut = ByteBuffer

  /// Where the connection is in its current request.
  private enum State {
    case idle
    case receiving(HTTPRequest)
    case refusing
    case answering
    case closing
  }

  let channel: any Channel
  let acceptor: ConnectionAcceptor
  private let peer: PeerIdentity
  let mailbox: EventLoopMailbox
  let delivery: StalledClientMonitor
  /// What a request needs of the configuration, which is long, and would be copied for it.
  private let http: (any HTTPHandler)?
  let metrics: TransportMetrics
  /// Bytes that a request's body may have.
  let bodyLimit: Int
  var sentBytes = 0
  var context: ChannelHandlerContext?
  private var state = State.idle
  /// What reads the requests, and waits while one is answered.
  var reader: HTTP1RequestReader?
  /// The body of the request that is being received, as far as it has come.
  private var body: Bytes = []
  /// The room that a long request has in the server's budget, or waits for; and later that of its answer.
  var allowance: RequestAllowance?
  var responder: HTTPResponder?
  var keepsAlive = true
  /// Whether the client takes what follows the answer's head for the next answer.
  var lacksBody = false
  var isShuttingDown = false
  /// Whether each piece of the body goes out at once, and whether it stands behind its length.
  var isStreamed = false
  var isChunked = false
  /// The beginning of the answer until it goes out, with the first piece of the body if that is there: under TLS, and for
  /// the system, one piece costs less than two.
  var head = ByteBuffer()
  var version = HTTPVersion.http1_1
  /// Ends a connection on which no request comes. It is not made anew for each request: it looks when the last one came.
  private var timer: ConnectionTimers.Timer?
  /// Since when a request is waited for; nil while one is answered.
  private var waitsSince: NIODeadline?
  /// What the parser has read of further requests (pipelining).
  private var pipelined = CircularBuffer<HTTPServerRequestPart>()
  private var isTakingPipelined = false
  /// Whether something came that is no request. Nothing behind it is read.
  private var isMalformed = false
  /// What has yet to be written of an answer, and whether the answer ends with it.
  var output = SendQueue()
  var hasEnded = false
  /// Bytes that were written since others on the loop had their turn, and whether it is theirs, or this connection's.
  var turnCount = 0
  var waitsForTurn = false
  var isTurn = false
  var isWriting = false

  private static let malformed = Bytes("the request is malformed\n".utf8)

  init(
    channel: any Channel, acceptor: ConnectionAcceptor, peer: PeerIdentity,
    mailbox: EventLoopMailbox
  ) {
    self.channel = channel
    self.acceptor = acceptor
    self.peer = peer
    self.mailbox = mailbox
    delivery = acceptor.delivery(to: channel, at: peer)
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
    (body, allowance) = ([], nil)
    state = .closing
    self.context = nil
    if let lost = responder {
      responder = nil
      // Whoever answers may be doing so just now, and say only then what is to happen when the client has gone.
      context.eventLoop.execute { lost.peerLost() }
    }
    context.fireChannelInactive()
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event as? ChannelEvent == .inputClosed {
      delivery.hasClientEnded = true
      mailbox.closingTurns.wait {
        // Who has closed only his own side still takes an answer that is complete.
        if self.hasEnded { self.keepsAlive = false } else { self.delivery.finish() }
      }
    }
    context.fireUserInboundEventTriggered(event)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    if isClientGone(error) { return }
    guard error is HTTPParserError || error is ByteToMessageDecoderError else {
      context.close(promise: nil)
      return
    }
    isMalformed = true
    if pipelined.isEmpty { refuseMalformed() }
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    if context.channel.isWritable { goOn() }
    context.fireChannelWritabilityChanged()
  }

  // MARK: Requests

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let part = unwrapInboundIn(data)
    mailbox.noteRead(self)
    if isAnswering { pipelined.append(part) } else { take(part) }
  }

  /// Whether the next request may begin.
  var isIdle: Bool { if case .idle = state { true } else { false } }
  /// Whether further requests wait.
  var isAnswering: Bool { if case .answering = state { true } else { false } }
  /// Whether the rest of a long request waits for room.
  var awaitsRoom: Bool { allowance?.isWaiting ?? false }

  /// Takes a request in the usual form.
  /// - Parameter isWhole: whether it has its body; else that follows through `take`.
  func take(_ request: HTTPRequest, isWhole: Bool) {
    mailbox.noteRead(self)
    (keepsAlive, version, lacksBody) = (true, .http1_1, request.method == "HEAD")
    guard isWhole else { return receive(request) }
    metrics.receivedBytes.add(request.body.count, ordering: .relaxed)
    dispatch(request)
  }

  func take(_ part: HTTPServerRequestPart) {
    if awaitsRoom { return pipelined.append(part) }
    switch (part, state) {
    case (.head(let head), .idle):
      begin(head)
    case (.body(let bytes), .receiving):
      guard body.count + bytes.readableBytes <= bodyLimit else { return refuseLongBody() }
      metrics.receivedBytes.add(bytes.readableBytes, ordering: .relaxed)
      body.append(contentsOf: bytes.readableBytesView)
      if allowance == nil, body.count > RequestBudget.shortBytes { askForRoom() }
    case (.end, .receiving(var request)):
      swap(&request.body, &body)
      dispatch(request)
    default: break
    }
  }

  /// Waits for the body of a request, which has its own time to arrive.
  private func receive(_ request: HTTPRequest) {
    state = .receiving(request)
    waitsSince = .now()
  }

  private func askForRoom() {
    guard case .receiving(let request) = state else { return }
    allowance = acceptor.requests.ask(for: request.lengthToExpect(bodyLimit)) { [weak self] in
      guard let self else { return }
      self.mailbox.execute { self.takeRoom() }
    }
    if allowance == nil { refuseForOthers() }
    guard awaitsRoom else { return reserveBody() }
    // It is not the client who takes his time.
    waitsSince = nil
    reader?.pause()
  }

  /// Makes room for the whole body: an array that grows by itself takes up to twice as much.
  private func reserveBody() {
    guard case .receiving(let request) = state, let length = request.saidLength else { return }
    body.reserveCapacity(min(length, bodyLimit))
  }

  private func takeRoom() {
    guard awaitsRoom else { return }
    allowance?.isWaiting = false
    reserveBody()
    expectRequest()
    takePipelined()
    reader?.goOn()
  }

  private func begin(_ head: HTTPRequestHead) {
    // The parser reads nothing behind a request that offers another protocol, as Java's client does, or wants a tunnel.
    keepsAlive =
      head.isKeepAlive && head.method != .CONNECT && !head.headers.contains(name: "upgrade")
    lacksBody = head.method == .HEAD
    version = head.version
    let (server, target) = head.target
    var headers = Headers()
    headers.reserve(512)
    if let server { headers.append("host", server) }
    for (name, value) in head.headers { headers.append(name, Self.withoutSpaceAtEnd(value)) }
    guard headers.byteCount <= TransportLimits.headerListBytes else {
      refuse(431, Bytes("the header fields are too large\n".utf8))
      return
    }
    // Others may know other codings, or none in older versions, and see the end of the body elsewhere.
    let codings = headers.all(named: "transfer-encoding")
    guard codings.isEmpty || version == .http1_1 && codings.map({ $0.lowercased() }) == ["chunked"]
    else { return refuse(400, Self.malformed) }
    receive(
      HTTPRequest(method: head.method.rawValue, target: target, headers: headers, peer: peer))
    // Older clients would take that for the answer.
    if version == .http1_1, headers.first(named: "expect")?.lowercased() == "100-continue" {
      let length = headers.first(named: "content-length").flatMap { Int($0) } ?? 0
      if length > bodyLimit { return refuseLongBody() }
      let interim = ByteBuffer(string: "HTTP/1.1 100 Continue\r\n\r\n")
      context?.writeAndFlush(wrapOutboundOut(interim), promise: nil)
    }
  }

  /// The parser takes the space behind a value for a part of it (RFC 9110, section 5.5).
  private static func withoutSpaceAtEnd(_ value: String) -> String {
    var value = value
    while let last = value.utf8.last, last == 0x20 || last == 0x09 {
      value.unicodeScalars.removeLast()
    }
    return value
  }

  private func dispatch(_ request: HTTPRequest) {
    waitsSince = nil
    state = .answering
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

  /// To be called when everything has been answered that came before.
  private func refuseMalformed() {
    switch state {
    case .answering, .refusing, .closing: return
    case .idle: lacksBody = false
    case .receiving: break
    }
    refuse(400, Self.malformed)
  }

  private func refuseLongBody() {
    let answer = acceptor.configuration.longBodyAnswer
    refuse(413, answer.body, contentType: answer.contentType)
  }

  private func refuseForOthers() {
    refuse(429, RequestBudget.answer.body, contentType: RequestBudget.answer.contentType)
  }

  func endStalledRequests() {
    channel.eventLoop.execute {
      guard case .receiving = self.state, let allowance = self.allowance, !allowance.isWaiting
      else { return }
      if allowance.hasStalled(at: self.body.count, .now()) { self.refuseForOthers() }
    }
  }

  /// Answers a request that is not read to its end, and closes.
  private func refuse(_ status: Int, _ body: Bytes, contentType: String = "text/plain") {
    keepsAlive = false
    state = .refusing
    (self.body, allowance) = ([], nil)
    answer(status, body, contentType: contentType)
  }

  private func answer(_ status: Int, _ body: Bytes, contentType: String = "text/plain") {
    begin(
      status: status, headers: RequestBudget.headers(of: status, contentType),
      bodyLength: body.count)
    write(body)
    end()
  }

  /// Goes on to the next request, or ends the connection.
  func didAnswer() {
    // The client may have gone while it was written to. Nobody would be told of that who answers it now.
    if case .closing = state { return }
    if allowance != nil { allowance = nil }
    if keepsAlive, !isShuttingDown {
      state = .idle
      expectRequest()
      if isTakingPipelined { return }
      takePipelined()
    } else {
      finishConnection()
    }
    reader?.goOn()
  }

  private func takePipelined() {
    // An answer that comes at once leads here again, and a client may have sent thousands of requests.
    guard !pipelined.isEmpty || isMalformed else { return }
    isTakingPipelined = true
    defer { isTakingPipelined = false }
    while !pipelined.isEmpty {
      if isAnswering || awaitsRoom { return }
      take(pipelined.removeFirst())
    }
    if isMalformed { refuseMalformed() }
  }

  private func expectRequest() {
    waitsSince = .now()
    if timer == nil { lookAgain(after: patience) }
  }

  private var patience: TimeAmount { .lasting(acceptor.configuration.httpIdleSeconds) }

  private func lookAgain(after pause: TimeAmount) {
    if context == nil { return }
    timer = mailbox.timers.set(for: .now() + pause) {
      self.timer = nil
      guard let start = self.waitsSince else { return }
      let rest = start + self.patience - .now()
      // A long answer may still be on its way.
      if rest <= .zero { self.finishConnection() } else { self.lookAgain(after: rest) }
    }
  }

  // MARK: The end

  private func finishConnection() {
    state = .closing
    mailbox.timers.cancel(timer)
    delivery.finish()
  }

  func beginShutdown() {
    channel.eventLoop.execute {
      self.isShuttingDown = true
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
  /// The path with the query, and the server if the target names that too, as in requests to proxies (RFC 9112, section 3.2.2).
  fileprivate var target: (server: String?, path: String) {
    if uri.hasPrefix("/") { return (nil, uri) }
    for scheme in ["http://", "https://"] where uri.lowercased().hasPrefix(scheme) {
      let rest = uri.dropFirst(scheme.count)
      let end = rest.firstIndex { $0 == "/" || $0 == "?" } ?? rest.endIndex
      let path = String(rest[end...])
      return (String(rest[..<end]), path.hasPrefix("/") ? path : "/" + path)
    }
    return (nil, uri)
  }
}
