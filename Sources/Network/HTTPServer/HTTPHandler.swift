public import KeelsonHTTPTransport
public import KeelsonPrimitives
internal import NIOCore
internal import Synchronization

/// A request that is not gRPC: HTTP/1.1, or HTTP/2 with another content type.
public struct HTTPRequest: Sendable {
  public var method: ByteString
  /// The path as it was sent (percent-encoded), without the query.
  public var path: ByteString
  /// The raw query string, or nil if there is no `?`.
  public var query: ByteString?
  public var headers: Headers
  /// The complete body, bounded by the server's request limit.
  public var body: Bytes
  public var peer: PeerIdentity

  public init(
    method: ByteString, path: ByteString, query: ByteString? = nil, headers: Headers = [],
    body: Bytes = [],
    peer: PeerIdentity = PeerIdentity(remoteAddress: "")
  ) {
    self.method = method
    self.path = path
    self.query = query
    self.headers = headers
    self.body = body
    self.peer = peer
  }
}

/// Handles requests that are not gRPC.
public protocol HTTPHandler: Sendable {
  /// Handles a complete request, and responds through `responder` immediately or later. Runs on the connection's event
  /// loop and must not block.
  func handle(_ request: HTTPRequest, responder: HTTPResponder)
}

/// Sends the response to one HTTP request.
///
/// Call either `respond`, or `begin`, any number of `write`s and `end`. They do nothing after the client has
/// disconnected.
///
/// `@unchecked Sendable`: confined to the connection's event loop, unless a member says otherwise.
public final class HTTPResponder: @unchecked Sendable {
  /// The response's destination: an HTTP/1.1 connection or an HTTP/2 stream.
  private(set) var sink: (any HTTPResponseSink)?
  let mailbox: EventLoopMailbox
  /// The memory reserved for a large request, held until the response starts or the responder is released.
  var allowance: RequestAllowance?
  /// Whether `begin` or `respond` was called.
  public private(set) var hasBegun = false

  /// Called at most once if the client disconnects before `respond` or `end`. Like `onWritable`, it is released when
  /// the response completes, and ignored if it is set later.
  public var onCancel: (() -> Void)? { didSet { if isFinished { onCancel = nil } } }
  /// Called when `isWritable` has become true again.
  public var onWritable: (() -> Void)? { didSet { if isFinished { onWritable = nil } } }
  /// Headers that are added to the response, whichever code path sends it.
  public var commonHeaders: Headers = []

  let requests: RequestBudget
  private let isLost = Atomic(false)

  init(sink: any HTTPResponseSink, mailbox: EventLoopMailbox, requests: RequestBudget) {
    self.requests = requests
    self.sink = sink
    self.mailbox = mailbox
  }

  /// Whether the response is complete, or the client has disconnected.
  public var isFinished: Bool { sink == nil }

  /// Whether the client has disconnected or reset the stream. Thread-safe.
  package var isCancelled: Bool { isLost.load(ordering: .relaxed) }

  /// Whether more may be written; bytes that are written regardless are buffered.
  public var isWritable: Bool { sink?.isWritable ?? true }

  public func respond(status: Int, headers: Headers = [], body: Bytes = []) {
    mailbox.assertInEventLoop()
    guard !hasBegun, let sink = finish() else { return }
    sink.respond(status: status, headers: joined(headers), body: body)
  }

  /// Sends a complete response whose body is borrowed.
  public func respond(status: Int, headers: Headers = [], lending body: Span<UInt8>) {
    mailbox.assertInEventLoop()
    guard !hasBegun, let sink = finish() else { return }
    sink.respond(status: status, headers: joined(headers), lending: body)
  }

  /// Holds the memory reservation of an in-process call's buffered response until the client has read it. Call it
  /// before `respond`.
  public func retainBudget(of call: InProcessCall) {
    if let room = call.responseAllowance.withLock({ $0.take() }) { sink?.keep(room) }
  }

  /// Moves the request's memory reservation to the budget of requests that wait for others.
  /// - Returns: false if that budget is exhausted.
  package func yieldRequestBudget() -> Bool {
    mailbox.assertInEventLoop()
    return allowance?.setAside() ?? true
  }

  /// Releases the reservation of the request's body, which the handler now counts in one of its own.
  package func releaseRequestBudget() {
    mailbox.assertInEventLoop()
    allowance = nil
  }

  /// Starts a streamed response.
  public func begin(status: Int, headers: Headers = []) {
    mailbox.assertInEventLoop()
    guard let sink, !hasBegun else { return }
    hasBegun = true
    // Release the request's memory reservation, because a streamed response may last for hours.
    allowance = nil
    sink.begin(status: status, headers: joined(headers), bodyLength: nil)
  }

  private func joined(_ headers: Headers) -> Headers {
    if commonHeaders.isEmpty { return headers }
    // Move the headers instead of copying them: a response starts only once.
    var all: Headers = []
    swap(&all, &commonHeaders)
    all.append(headers)
    return all
  }

  /// Sends and flushes a chunk of the body.
  public func write(_ bytes: Bytes) {
    mailbox.assertInEventLoop()
    guard let sink, hasBegun, !bytes.isEmpty else { return }
    sink.write(bytes)
  }

  public func end() {
    if hasBegun { finish()?.end() }
  }

  /// Aborts the response, so that the client sees that it is incomplete.
  public func abort() {
    finish()?.abort()
  }

  /// Detaches and returns the sink, and releases the callbacks and the memory reservation.
  private func finish() -> (any HTTPResponseSink)? {
    defer { (sink, onCancel, onWritable, allowance) = (nil, nil, nil, nil) }
    return sink
  }

  /// Runs `body` on the connection's event loop after a delay, even if the response has completed.
  public func schedule(afterSeconds seconds: Double, _ body: @escaping @Sendable () -> Void) {
    mailbox.eventLoop?.scheduleTask(in: .lasting(seconds), body)
  }

  /// Runs `body` on the connection's event loop; may be called from any thread.
  public func execute(_ body: @escaping @Sendable () -> Void) { mailbox.execute(body) }

  /// Runs `body` on the connection's event loop, synchronously if the caller is already on it. Thread-safe.
  public func perform(_ body: @escaping @Sendable () -> Void) {
    if mailbox.isCurrent { body() } else { mailbox.execute(body) }
  }

  func peerLost() {
    let (action, room) = (onCancel, allowance)
    if finish() != nil {
      isLost.store(true, ordering: .relaxed)
      action?()
    }
    // Keep the memory reservation, because the request may still be executing.
    allowance = room
  }
}

/// Writes the response to one HTTP request.
protocol HTTPResponseSink: AnyObject {
  var isWritable: Bool { get }
  func respond(status: Int, headers: Headers, body: Bytes)
  func respond(status: Int, headers: Headers, lending body: Span<UInt8>)
  func begin(status: Int, headers: Headers, bodyLength: Int?)
  func write(_ bytes: Bytes)
  func end()
  /// Ends the response so that the client sees that it is incomplete.
  func abort()
  /// Holds a memory reservation until the response has been sent.
  func keep(_ room: RequestAllowance)
}

extension HTTPResponseSink {
  func respond(status: Int, headers: Headers, body: Bytes) {
    begin(status: status, headers: headers, bodyLength: body.count)
    if !body.isEmpty { write(body) }
    end()
  }

  func respond(status: Int, headers: Headers, lending body: Span<UInt8>) {
    respond(status: status, headers: headers, body: body.copy)
  }
}

extension Span<UInt8> {
  var copy: Bytes { unsafe withUnsafeBufferPointer { unsafe Bytes($0) } }
}
