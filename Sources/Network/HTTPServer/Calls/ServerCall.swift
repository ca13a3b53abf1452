public import KeelsonHTTPTransport
package import KeelsonMemory
public import KeelsonPrimitives
public import NIOCore
internal import Synchronization

/// The server side of one gRPC call.
///
/// After the call has ended, through `finish`, cancellation, a deadline or a lost connection, `send` and `finish` do
/// nothing, so a late response needs no check.
///
/// `@unchecked Sendable`: confined to the call's event loop. Other threads use `execute`.
public final class ServerCall: @unchecked Sendable {
  /// The request headers, including `:authority`, but without the other pseudo-headers and `grpc-timeout`.
  public let headers: Headers
  /// The client's deadline, if any. The transport cancels the call when it expires.
  public let deadline: NIODeadline?

  /// The method: `/package.Service/Method`.
  public var path: String { route.path }
  public var peer: PeerIdentity { context.peer }
  public var isFinished: Bool { state.isFinished }
  /// Whether the client, its deadline or the connection has ended the call. Thread-safe.
  package var isCancelled: Bool { isLost.load(ordering: .relaxed) }
  /// Whether the client has finished sending.
  public var isHalfClosed: Bool { state.isHalfClosed }

  public var onMessage: ((Bytes) -> Void)? {
    get { handlers?.onMessage }
    set { makeHandlers().onMessage = newValue }
  }
  /// Called when the client has finished sending, unless the call has ended.
  public var onHalfClose: (() -> Void)? {
    get { handlers?.onHalfClose }
    set { makeHandlers().onHalfClose = newValue }
  }
  /// Called at most once, and never after `finish`, if the client, its deadline or the connection
  /// ends the call.
  public var onCancel: ((CallStatus) -> Void)? {
    get { handlers?.onCancel }
    set { makeHandlers().onCancel = newValue }
  }
  /// Called when `isWritable` has become true again.
  public var onWritable: (() -> Void)? {
    get { handlers?.onWritable }
    set { makeHandlers().onWritable = newValue }
  }

  /// Called once when the call has ended for any reason, after the other handlers were released.
  public var onEnd: (() -> Void)? {
    get { handlers?.onEnd }
    set { makeHandlers().onEnd = newValue }
  }

  /// Called once with the final status, however the call has ended.
  public var onOutcome: ((CallStatus) -> Void)? {
    get { handlers?.onOutcome }
    set { makeHandlers().onOutcome = newValue }
  }

  /// When the call arrived. All calls from one socket read share the timestamp.
  public let arrival: NIODeadline
  let streamID: Int32
  let route: Route
  let context: ConnectionContext
  var session: HTTP2ServerSession?
  /// The caller of an in-process call, which has no session.
  var local: InProcessCall?
  var output = SendQueue()
  var input: RequestMessageBuffer
  /// The trailers, from `finish` until they are submitted. Nil for a plain OK.
  var trailers: Headers?
  var state = State()
  private let isLost = Atomic<Bool>(false)
  /// The handler's callbacks. Allocated lazily, because unary calls need none.
  private var handlers: Handlers?
  /// The request message of a unary call, until the half-close.
  private var request: Bytes?
  /// The memory reserved for a large request, held until the response starts or the call is released.
  var allowance: RequestAllowance?
  /// The number of this call's buffered request bytes that are included in the session's `assembledBytes`.
  private(set) var countedBytes = 0

  /// The call's flags.
  ///
  /// They are separate from the queues and buffers, so that the compiler can omit dynamic exclusivity checks.
  struct State {
    var isFinished = false
    var isHalfClosed = false
    /// Whether END_STREAM has arrived. The handler may not have been notified yet.
    var hasReceivedEnd = false
    /// Whether `input` holds a partial message or undelivered bytes.
    var hasInput = false
    var hasSentHeaders = false
    /// Whether the start of the response has left the session.
    var hasResponded = false
    /// Whether trailers follow the data in `output`.
    var endsWithTrailers = false
    var isDeferred = false
    var awaitsWritable = false
    var isPaused = false
    var isStarved = false
    /// Whether the request is queued until the server's memory budget for requests has capacity.
    var awaitsBudget = false
    var isDelivering = false
    var compressesResponses = false
    var readsGzip = false
    /// The number of bytes in `output`, including gRPC prefixes.
    var unsentBytes = 0
  }

  /// The compression of request messages.
  enum RequestEncoding {
    case identity
    case gzip
  }

  private final class Handlers {
    var onMessage: ((Bytes) -> Void)?
    var onHalfClose: (() -> Void)?
    var onCancel: ((CallStatus) -> Void)?
    var onWritable: (() -> Void)?
    var onRequest: ((Bytes) -> Void)?
    var onEnd: (() -> Void)?
    var onOutcome: ((CallStatus) -> Void)?
  }

  init(
    headers: Headers, arrival: NIODeadline, deadline: NIODeadline?, streamID: Int32, route: Route,
    session: HTTP2ServerSession
  ) {
    self.arrival = arrival
    self.headers = headers
    self.deadline = deadline
    self.streamID = streamID
    self.route = route
    self.session = session
    context = session.context
    input = RequestMessageBuffer(limit: route.messageLimit ?? session.maxMessageBytes)
  }

  init(_ local: InProcessCall, _ method: InProcessMethod, _ origin: InProcessCall.Origin) {
    headers = origin.headers
    arrival = .now()
    deadline = origin.deadline
    streamID = 0
    route = method.route
    context = origin.context
    allowance = origin.allowance
    input = RequestMessageBuffer(limit: 0)
    self.local = local
  }

  private func makeHandlers() -> Handlers {
    if let handlers { return handlers }
    let new = Handlers()
    handlers = new
    return new
  }

  /// The call's event loop. Nil only if a session is driven without a socket.
  public var eventLoop: (any EventLoop)? { context.mailbox.eventLoop }

  /// Traps in debug builds unless the caller is on the call's event loop. Inlinable, so that release builds pay nothing.
  @inlinable
  public func assertInEventLoop() {
    assert(eventLoop?.inEventLoop ?? true, "used outside its event loop")
  }

  /// Whether the outbound buffers are below their limits.
  ///
  /// Messages sent regardless are buffered. A call with nothing buffered is always writable.
  public var isWritable: Bool {
    guard let session, !isFinished else { return local?.isWritable ?? true }
    if state.unsentBytes == 0 || session.canBuffer(state.unsentBytes) { return true }
    state.awaitsWritable = true
    return false
  }

  /// Whether the event loop has recently served only sequential calls of this connection, so that blocking it briefly
  /// delays no other active client.
  public var isAlone: Bool { session != nil && context.mailbox.isCalm }

  /// Calls `body` with the single request message of a unary or server-streaming method.
  ///
  /// A client that sends no message or two gets INTERNAL, as with grpc-go.
  public func onRequest(_ body: @escaping (_ message: Bytes) -> Void) {
    makeHandlers().onRequest = body
  }

  /// Delivers a request message to the handler.
  func receive(_ message: Bytes) {
    if route.unary == nil, handlers?.onRequest == nil {
      handlers?.onMessage?(message)
      if allowance != nil { allowance = nil }
    } else if request == nil {
      request = message
      recount()
    } else {
      finish(CallStatus(.internalError, "too many messages in a call that takes one"))
    }
  }

  /// Delivers the end of the request stream to the handler.
  func halfClose() {
    let unary = route.unary
    let body = unary == nil ? handlers?.onRequest : nil
    if unary == nil, body == nil {
      handlers?.onHalfClose?()
      return
    }
    guard let message = request else {
      finish(CallStatus(.internalError, "the request has no message"))
      return
    }
    request = nil
    recount()
    if let unary { return unary(self, message) }
    handlers?.onRequest = nil
    body?(message)
  }

  /// Whether a message is incomplete, or a unary request still lacks its half-close.
  var isIncomplete: Bool { request != nil || !input.assembler.isBetweenMessages }

  /// Updates the session's count of buffered request bytes.
  func recount() {
    guard let session else { return }
    let bytes = allowance == nil ? input.assembler.body.count + (request?.count ?? 0) : 0
    if bytes == countedBytes { return }
    session.assembledBytes += bytes - countedBytes
    countedBytes = bytes
  }

  /// Sends the response headers now, including `headers`. Otherwise they are sent with the first message.
  public func sendHeaders(_ headers: Headers = []) {
    assertOnLoop()
    guard let session, !isFinished, !state.hasSentHeaders else { return }
    session.submitHeaders(self, headers)
  }

  /// Sends a message. It is shared, not copied, until it goes into the connection's buffer.
  public func send(_ message: Bytes) {
    assertOnLoop()
    releaseAllowance()
    guard let session, !isFinished else {
      if !isFinished { local?.take(message) }
      return
    }
    session.send(message, on: self)
  }

  /// Sends a message that is encoded as the connection drains, unless it must be buffered whole.
  ///
  /// A message above the clients' size limit fails the call.
  public func send(_ source: any StreamedMessage) {
    assertOnLoop()
    releaseAllowance()
    // Do not spend time encoding a large message for a client that has disconnected.
    if isFinished || refuses(source) { return }
    guard hasRoom(forBufferedResponse: source.count) else {
      let text = "there is not enough memory to send a message of \(source.count) bytes as JSON"
      return finish(CallStatus(.resourceExhausted, "\(text); try again, or use gRPC"))
    }
    guard let session, !session.compresses(source.count, on: self) else {
      return send(source.whole())
    }
    session.send(source, on: self, isLast: false)
  }

  /// Fails the call with grpc-go's error if a message exceeds the clients' size limit.
  private func refuses(_ source: any StreamedMessage) -> Bool {
    if source.count <= ProtocolLimits.responseBytes { return false }
    let text = "grpc: trying to send message larger than max"
    finish(
      CallStatus(
        .resourceExhausted, "\(text) (\(source.count) vs. \(ProtocolLimits.responseBytes))"))
    return true
  }

  /// Releases a fully received request's memory reservation, because the response stream may last for hours.
  private func releaseAllowance() { if allowance != nil, !isIncomplete { allowance = nil } }

  /// Sends the only response message and ends the call with OK. `body` must write exactly `count` bytes.
  public func finish(count: Int, _ body: (inout MessageWriter) -> Void) {
    finish(Bytes.message(count: count, body))
  }

  /// Ends the call after the messages already sent.
  public func finish(_ status: CallStatus = .ok, trailers: Headers = []) {
    assertOnLoop()
    guard !isFinished else { return }
    state.isFinished = true
    if allowance != nil { allowance = nil }
    releaseHandlers(after: status)
    guard let session else {
      local?.end(status)
      return
    }
    session.finish(self, status, trailers)
  }

  /// Sends the only message and ends the call with OK.
  public func finish(_ message: Bytes) {
    assertOnLoop()
    guard let session, !isFinished else { return finishLocally(message) }
    session.send(message, on: self, isLast: true)
  }

  /// Whether a `StreamedMessage` is sent in chunks rather than buffered whole. Constant for a call.
  public var streamsLargeMessages: Bool { session != nil }

  /// Reserves memory for a response above `TransportLimits.wholeAnswerBytes` that must be buffered whole, because the
  /// call is in-process. Returns false if the budget is exhausted. Thread-safe.
  public func hasRoom(forBufferedResponse count: Int) -> Bool {
    local?.reserveBudget(forResponse: count) ?? true
  }

  /// Returns the memory that `hasRoom(forBufferedResponse:)` would reserve. Thread-safe.
  package func memoryBytes(forBufferedResponse count: Int) -> Int {
    guard count > TransportLimits.wholeResponseBytes, local?.hasBudget == true else { return 0 }
    return RequestBudget.responseCopies * count
  }

  /// Holds memory that the method has reserved itself, until the response is sent. Thread-safe.
  package func hold(_ memory: MemoryReservation, forBufferedResponse count: Int) {
    local?.responseAllowance.withLock { $0 = RequestAllowance(count, memory) }
  }

  /// Sends the only message, encoded as the connection drains, and ends the call with OK.
  ///
  /// The message is buffered whole if it must be compressed, or if the call is in-process.
  public func finish(_ source: any StreamedMessage) {
    assertOnLoop()
    if isFinished || refuses(source) { return }
    guard let session, !session.compresses(source.count, on: self) else {
      return finish(source.whole())
    }
    session.send(source, on: self, isLast: true)
  }

  /// Declares that the response depends on other clients, such as one that holds a lock. The request's memory then
  /// counts against a separate budget, so that it cannot block their requests.
  /// - Returns: false if that budget is exhausted.
  public func yieldRequestBudget() -> Bool {
    assertOnLoop()
    return allowance?.setAside() ?? true
  }

  private func finishLocally(_ message: Bytes) {
    if isFinished { return }
    local?.take(message)
    finish(.ok)
  }

  /// Suspends `onMessage` until `resumeReading`. Flow control applies backpressure to the client.
  public func pauseReading() { state.isPaused = true }

  public func resumeReading() {
    assertOnLoop()
    guard state.isPaused else { return }
    state.isPaused = false
    if let session { session.deliver(self) } else { local?.deliver() }
  }

  /// Runs `body` on the call's event loop. Thread-safe, and valid even after the call has ended.
  ///
  /// Closures from other threads are batched into one wake-up, and one flush per connection. Keep only a few
  /// outstanding per call, because the queue has no other bound.
  public func execute(_ body: @escaping @Sendable () -> Void) { context.mailbox.execute(body) }

  /// Releases the handler's callbacks after the call has ended with `status`.
  func releaseHandlers(after status: CallStatus = .ok) {
    if request != nil { request = nil }
    guard let handlers else { return }
    self.handlers = nil
    // Break retain cycles between the closures and the call.
    handlers.onMessage = nil
    handlers.onHalfClose = nil
    handlers.onCancel = nil
    handlers.onWritable = nil
    handlers.onRequest = nil
    let (onEnd, onOutcome) = (handlers.onEnd, handlers.onOutcome)
    (handlers.onEnd, handlers.onOutcome) = (nil, nil)
    onEnd?()
    onOutcome?(status)
  }

  /// Ends the call from outside the handler.
  func cancel(_ status: CallStatus) {
    guard !isFinished else { return }
    state.isFinished = true
    isLost.store(true, ordering: .relaxed)
    let action = onCancel
    releaseHandlers(after: status)
    action?(status)
  }

  private func assertOnLoop() {
    invariant(context.mailbox.isCurrent, "a call to \(path) was used outside its event loop")
  }
}

/// The part of a connection's state that its calls still need after the connection has closed.
final class ConnectionContext: Sendable {
  let peer: PeerIdentity
  let mailbox: EventLoopMailbox

  init(peer: PeerIdentity, mailbox: EventLoopMailbox) {
    self.peer = peer
    self.mailbox = mailbox
  }
}
