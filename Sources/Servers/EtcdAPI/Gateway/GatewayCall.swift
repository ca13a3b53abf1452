internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonPrimitives
internal import NIOCore

/// One JSON gateway request, executed as an in-process gRPC call.
///
/// Large responses are converted to JSON on a reader thread, one at a time, with backpressure on the method.
///
/// `@unchecked Sendable`: the mutable state is confined to the request's event loop.
final class GatewayCall: @unchecked Sendable {
  private let form: GatewayMethod
  private let call: InProcessCall
  private let responder: HTTPResponder
  private let context: APIContext
  private let flow: FairQueue.Flow
  private var requests: JSONValueSplitter
  /// Whether all requests in the body were sent. The body is then released, because the responses may continue for
  /// hours.
  private var hasSentAll = false { didSet { requests = JSONValueSplitter([]) } }
  private var isSending = false
  /// Responses awaiting conversion to JSON. A method that respects backpressure adds at most one.
  private var responses: [Bytes] = []
  private var isEncoding = false
  private var hasBegun = false
  private var end: CallStatus?

  /// The maximum size of a response that is converted to JSON on the event loop.
  private static let shortResponseBytes = 65_536
  /// The response size above which JSON conversion takes more than 50 ms, and so uses the reader queue for slow reads.
  private static let longResponseBytes = 1_048_576
  /// The number of requests parsed from one body before yielding the event loop.
  private static let requestsPerSlice = 64
  /// The retry delay when the reader queue is full.
  private static let retryDelay = TimeAmount.milliseconds(50)

  init(
    _ form: GatewayMethod, _ call: InProcessCall, _ body: Bytes, _ responder: HTTPResponder,
    _ context: APIContext
  ) {
    self.form = form
    self.call = call
    self.responder = responder
    self.context = context
    flow = call.call.map { context.access.flow(of: $0) } ?? .shared
    requests = JSONValueSplitter(body)
  }

  /// Sends an error response for a request that has failed before its first response message.
  ///
  /// - Parameter isStream: whether to use the line format of streaming methods.
  static func refuse(
    _ status: CallStatus, _ responder: HTTPResponder, isStream: Bool = false
  ) {
    var headers: Headers = [("content-type", "application/json")]
    if status.code == .unauthenticated {
      headers.append("www-authenticate", ByteString(status.message))
    }
    responder.respond(
      status: status.httpStatus.code, headers: headers,
      body: isStream ? status.gatewayLine : status.gatewayBody)
  }

  /// Reads the first request, and starts the call with it.
  func start() {
    call.eventLoop?.assertInEventLoop()
    let first: Bytes?
    do throws(CallStatus) { first = try nextRequest() } catch {
      return Self.refuse(error, responder)
    }
    responder.onCancel = { self.call.cancel() }
    responder.onWritable = { if self.hasRoom { self.call.becameWritable() } }
    call.onMessage = { self.take($0) }
    call.onEnd = { self.ended($0) }
    call.onReadable = { self.sendRequests() }
    if form.shape != .unary { call.hasRoom = { self.hasRoom } }
    call.start()
    guard let first else {
      hasSentAll = true
      return call.halfClose()
    }
    call.send(first)
    if form.shape == .bidirectional {
      sendRequests()
    } else {
      hasSentAll = true
      call.halfClose()
    }
  }

  // MARK: Requests

  /// Returns the next request as protobuf. An empty body is an empty message, except for bidirectional streams.
  private func nextRequest() throws(CallStatus) -> Bytes? {
    do {
      if let text = try requests.next() { return try form.request(text) }
      return form.shape == .bidirectional ? nil : []
    } catch {
      // etcd's gateway reports parse errors on streams as Unknown.
      throw form.shape == .bidirectional ? CallStatus(.unknown, error.message) : error
    }
  }

  private func sendRequests() {
    if isSending || hasSentAll || call.isFinished { return }
    isSending = true
    defer { isSending = false }
    var count = 0
    while call.wantsMessages, !hasSentAll {
      if count == Self.requestsPerSlice {
        return responder.execute { self.sendRequests() }
      }
      count += 1
      // As in etcd's gateway, a parse error ends the request stream without cancelling earlier requests.
      guard let message = try? nextRequest() else {
        hasSentAll = true
        call.halfClose()
        return
      }
      call.send(message)
    }
  }

  // MARK: Responses

  private var hasRoom: Bool { !isEncoding && responses.isEmpty && responder.isWritable }

  private func take(_ message: Bytes) {
    responses.append(message)
    encodeResponses()
  }

  private func ended(_ status: CallStatus) {
    // The text of `sentAway` is only for etcd's Go client, and does not name the cause.
    end = status == .sentAway ? .noLeader : status
    encodeResponses()
  }

  private func encodeResponses() {
    call.eventLoop?.assertInEventLoop()
    while !isEncoding, !responses.isEmpty {
      if form.shape == .unary, end == nil { return }
      let message = responses[0]
      if message.count > Self.shortResponseBytes, !context.streams.isStopping {
        return encodeOnReaderThread(message)
      }
      responses.removeFirst()
      let text = encoded(message)
      write(text)
    }
    if !isEncoding, responses.isEmpty, let end { finish(end) }
  }

  private func encodeOnReaderThread(_ message: Bytes) {
    isEncoding = true
    let encode: @Sendable () -> Void = {
      let text = self.encoded(message)
      self.responder.execute {
        self.isEncoding = false
        self.responses.removeFirst()
        self.write(text)
        self.encodeResponses()
        if self.end == nil, self.hasRoom { self.call.becameWritable() }
      }
    }
    let lane: ReaderPool.Lane = message.count > Self.longResponseBytes ? .long : .bulk
    if context.member.readers.run(in: lane, of: flow, encode) { return }
    call.eventLoop?.scheduleTask(in: Self.retryDelay) {
      self.isEncoding = false
      self.encodeResponses()
    }
  }

  private func encoded(_ message: Bytes) -> Result<Bytes, CallStatus> {
    if responder.isCancelled { return .failure(CallStatus(.cancelled, "context canceled")) }
    // Skip converting a large response during shutdown, which waits for the reader threads.
    if message.count > Self.shortResponseBytes, context.streams.isStopping {
      return .failure(.stopped)
    }
    do throws(CallStatus) { return .success(try form.response(message)) } catch {
      return .failure(error)
    }
  }

  private func write(_ text: Result<Bytes, CallStatus>) {
    switch text {
    case .success(let text) where form.shape == .unary:
      respondUnary(text)
    case .success(let text):
      begin()
      responder.write(Bytes("{\"result\":".utf8) + text + Bytes("}\n".utf8))
      if responses.isEmpty { call.releaseResponseMemory() }
    case .failure(let status):
      call.cancel()
      responses = []
      end = status
    }
  }

  private static let responseHeaders: Headers = [
    ("content-type", "application/json"), ("grpc-metadata-content-type", "application/grpc"),
  ]

  private func respondUnary(_ text: Bytes) {
    guard let end, end.code == .ok else { return }
    responder.retainBudget(of: call)
    responder.respond(status: 200, headers: Self.responseHeaders, body: text)
  }

  private func begin() {
    if hasBegun { return }
    hasBegun = true
    responder.begin(status: 200, headers: Self.responseHeaders)
  }

  private func finish(_ status: CallStatus) {
    if responder.isFinished { return }
    if status.code != .ok {
      guard hasBegun else {
        return Self.refuse(status, responder, isStream: form.shape != .unary)
      }
      responder.write(status.gatewayLine)
    } else if !hasBegun {
      responder.begin(status: 200, headers: [("content-type", "application/json")])
    }
    responder.end()
  }
}
