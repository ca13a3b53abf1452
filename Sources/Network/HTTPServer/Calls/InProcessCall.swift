public import KeelsonHTTPTransport
public import KeelsonPrimitives
public import NIOCore
internal import Synchronization

/// A call of one of this server's own gRPC methods, without a socket, framing or copies.
///
/// The caller sends messages while `wantsMessages` is true, receives responses in `onMessage`, and cancels the call
/// when it no longer needs them.
///
/// `@unchecked Sendable`: confined to the event loop of the originating request.
public final class InProcessCall: @unchecked Sendable {
  /// The request on whose behalf a call is made.
  public struct Origin {
    let headers: Headers
    let deadline: NIODeadline?
    let context: ConnectionContext
    /// The request's reservation in the memory budget. It is retained because the method may outlive the request.
    var allowance: RequestAllowance?
    /// The memory budget for fully buffered responses. Nil for a nested call, whose outer call accounts for them.
    fileprivate var requests: RequestBudget?

    /// Creates the origin for a plain HTTP request.
    /// - Parameter headers: the metadata that the method sees.
    public init(
      _ responder: HTTPResponder, headers: Headers, peer: PeerIdentity, deadline: NIODeadline?
    ) {
      self.headers = headers
      self.deadline = deadline
      allowance = responder.allowance
      requests = responder.requests
      context = ConnectionContext(peer: peer, mailbox: responder.mailbox)
    }

    /// Creates the origin for a nested call, with the outer call's metadata and peer. It needs no deadline, because the
    /// outer call cancels it.
    public init(_ call: ServerCall) {
      headers = call.headers
      deadline = nil
      context = call.context
    }
  }

  /// Called with each response message.
  public var onMessage: ((Bytes) -> Void)?
  /// Called once when the method or the deadline finishes the call. Not called after `cancel`.
  public var onEnd: ((CallStatus) -> Void)?
  /// Called when `wantsMessages` has become true again.
  public var onReadable: (() -> Void)?
  /// Returns whether the caller can accept more responses, for backpressure. Nil means always writable.
  public var hasRoom: (() -> Bool)?

  /// The memory reserved for a fully buffered response.
  let responseAllowance = Mutex<RequestAllowance?>(nil)
  private let requests: RequestBudget?
  /// The call as its method sees it.
  package private(set) var call: ServerCall?
  private let route: Route
  private let client: ClientVersionCounter?
  private var timer: Scheduled<Void>?
  private let maxMessageBytes: Int
  private let mailbox: EventLoopMailbox

  /// Creates a call, which `start` then passes to the method.
  /// - Parameter maxMessageBytes: the size limit of request messages.
  public init(
    _ method: InProcessMethod, _ origin: Origin,
    maxMessageBytes: Int = ProtocolLimits.requestBytes + ProtocolLimits.messageOverheadBytes
  ) {
    route = method.route
    client = method.client
    requests = origin.requests
    self.maxMessageBytes = maxMessageBytes
    mailbox = origin.context.mailbox
    call = ServerCall(self, method, origin)
  }

  deinit { timer?.cancel() }

  /// Passes the call to its method, which may respond immediately.
  public func start() {
    mailbox.assertInEventLoop()
    guard let call, case .success(let method) = route.resolution else { return }
    route.metrics?.started.add(1, ordering: .relaxed)
    client?.count(isUnary: route.unary != nil)
    if let deadline = call.deadline {
      timer = mailbox.eventLoop?.scheduleTask(deadline: deadline) { [weak self] in
        self?.expire()
      }
    }
    if case .streaming(let handler) = method { handler.handle(call) }
  }

  /// Whether the call is open and the method has not paused reading.
  public var wantsMessages: Bool {
    guard let call else { return false }
    return !call.isFinished && !call.state.isPaused
  }

  public var eventLoop: (any EventLoop)? { mailbox.eventLoop }

  public var isFinished: Bool { call?.isFinished ?? true }

  /// Sends a message. Call it only while `wantsMessages` is true.
  public func send(_ message: Bytes) {
    mailbox.assertInEventLoop()
    guard let call, !call.isFinished else { return }
    guard message.count <= maxMessageBytes else {
      let text = "grpc: received message larger than max (\(message.count) vs. \(maxMessageBytes))"
      return refuse(CallStatus(.resourceExhausted, text))
    }
    route.metrics?.receivedMessages.add(1, ordering: .relaxed)
    call.receive(message)
  }

  public func halfClose() {
    guard let call, !call.isFinished, !call.isHalfClosed else { return }
    call.state.isHalfClosed = true
    call.halfClose()
  }

  /// Sends the request of a unary call, and half-closes.
  public func sendOnly(_ message: Bytes) {
    send(message)
    halfClose()
  }

  public func cancel() {
    guard let call, !call.isFinished else { return release() }
    route.metrics?.ended(.cancelled, after: .now() - call.arrival)
    release()
    call.cancel(CallStatus(.cancelled, "context canceled"))
  }

  /// Releases the memory of a stream's last message, which now counts as unsent bytes.
  package func releaseResponseMemory() { responseAllowance.withLock { $0 = nil } }

  /// Notifies the method that the caller can accept responses again.
  public func becameWritable() {
    guard let call, !call.isFinished else { return }
    call.onWritable?()
  }

  private func expire() {
    refuse(CallStatus(.deadlineExceeded, "context deadline exceeded"))
  }

  private func refuse(_ status: CallStatus) {
    guard let call, !call.isFinished else { return }
    call.cancel(status)
    end(status)
  }

  private func release() {
    timer?.cancel()
    timer = nil
    onMessage = nil
    onEnd = nil
    onReadable = nil
    hasRoom = nil
    call = nil
  }

  // MARK: Callbacks from ServerCall

  /// Whether large responses count towards a memory budget.
  var hasBudget: Bool { requests != nil }

  /// Reserves memory for a buffered response of `count` bytes. Returns false if the budget is exhausted. Thread-safe.
  func reserveBudget(forResponse count: Int) -> Bool {
    guard let requests else { return true }
    if responseAllowance.withLock({ $0?.covers(count) ?? false }) { return true }
    guard let room = requests.takeForResponse(count) else { return false }
    responseAllowance.withLock { $0 = room }
    return true
  }

  var isWritable: Bool { hasRoom?() ?? true }

  func take(_ message: Bytes) {
    route.metrics?.sentMessages.add(1, ordering: .relaxed)
    onMessage?(message)
  }

  func end(_ status: CallStatus) {
    if let call { route.metrics?.ended(status.code, after: .now() - call.arrival) }
    let action = onEnd
    release()
    action?(status)
  }

  /// Notifies the caller that the method has resumed reading.
  func deliver() { onReadable?() }
}

extension NIODeadline {
  /// Returns the deadline for a `grpc-timeout` value, or nil if the value is invalid.
  public static func after(grpcTimeout text: ByteString) -> NIODeadline? {
    GRPCTimeout.parse(text).map { .now() + $0 }
  }
}
