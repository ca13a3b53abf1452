public import NIOCore
public import Primitives
internal import Synchronization

/// A call that this process makes of one of its own methods, on the event loop of the request that asks for it.
///
/// Used on that loop only. The one who makes it sends messages while `wantsMessages`, reads answers in `onMessage`, and
/// cancels it when nobody waits any more. Nothing is copied or framed on the way.
public final class InProcessCall: @unchecked Sendable {
  /// On whose behalf a call is made.
  public struct Origin {
    let headers: Headers
    let deadline: NIODeadline?
    let context: ConnectionContext
    /// What the request has of the server's budget: the method may go on when the request has ended.
    var allowance: RequestAllowance?
    /// Where an answer needs room that is made in one piece; nil where another call has to see to that.
    fileprivate var requests: RequestBudget?

    /// On behalf of a request that is not gRPC.
    /// - Parameters:
    ///   - headers: the fields that the method sees.
    ///   - deadline: when the call is ended; nil for never.
    public init(
      _ responder: HTTPResponder, headers: Headers, peer: PeerIdentity, deadline: NIODeadline?
    ) {
      self.headers = headers
      self.deadline = deadline
      allowance = responder.allowance
      requests = responder.requests
      context = ConnectionContext(peer: peer, mailbox: responder.mailbox)
    }

    /// On behalf of another call: with its headers and its peer. The other's deadline ends the other, which cancels this.
    public init(_ call: ServerCall) {
      headers = call.headers
      deadline = nil
      context = call.context
    }
  }

  /// Called with each answer.
  public var onMessage: ((Bytes) -> Void)?
  /// Called once when the method, or the deadline, has ended the call; not after `cancel`.
  public var onEnd: ((CallStatus) -> Void)?
  /// Called when `wantsMessages` has become true again.
  public var onReadable: (() -> Void)?
  /// Asked by the method before it sends more; nil means that there is always room.
  public var hasRoom: (() -> Bool)?

  /// The room of such an answer. Any thread.
  let answerRoom = Mutex<RequestAllowance?>(nil)
  private let requests: RequestBudget?
  private var call: ServerCall?
  private let route: Route
  private let client: ClientVersionCounter?
  private var timer: Scheduled<Void>?
  private let maxMessageBytes: Int
  private let mailbox: EventLoopMailbox

  /// Makes a call; `start` hands it to the method.
  /// - Parameter maxMessageBytes: the largest message that may be sent to the method.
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

  /// Hands the call to its method, which may answer at once.
  public func start() {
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

  /// Whether the method reads, and has not ended the call.
  public var wantsMessages: Bool {
    guard let call else { return false }
    return !call.isFinished && !call.state.isPaused
  }

  /// The loop on which all this happens.
  public var eventLoop: (any EventLoop)? { mailbox.eventLoop }

  /// Whether the call has ended.
  public var isFinished: Bool { call?.isFinished ?? true }

  /// Sends a message; only while `wantsMessages`.
  public func send(_ message: Bytes) {
    guard let call, !call.isFinished else { return }
    guard message.count <= maxMessageBytes else {
      let text = "grpc: received message larger than max (\(message.count) vs. \(maxMessageBytes))"
      return refuse(CallStatus(.resourceExhausted, text))
    }
    route.metrics?.receivedMessages.add(1, ordering: .relaxed)
    call.receive(message)
  }

  /// Tells that no more messages come.
  public func halfClose() {
    guard let call, !call.isFinished, !call.isHalfClosed else { return }
    call.state.isHalfClosed = true
    call.halfClose()
  }

  /// Sends the only message.
  public func sendOnly(_ message: Bytes) {
    send(message)
    halfClose()
  }

  /// Ends the call, because nobody waits for its answers.
  public func cancel() {
    guard let call, !call.isFinished else { return release() }
    route.metrics?.ended(.cancelled, after: .now() - call.arrival)
    release()
    call.cancel(CallStatus(.cancelled, "context canceled"))
  }

  /// Tells the method that there is room again.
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

  // MARK: What the call asks of this

  /// Takes room for an answer of so many bytes; false if there is none. Any thread.
  func takeRoom(forAnswer count: Int) -> Bool {
    guard let requests else { return true }
    guard let room = requests.takeForAnswer(count) else { return false }
    answerRoom.withLock { $0 = room }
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

  /// The method reads again.
  func deliver() { onReadable?() }
}

extension NIODeadline {
  /// When a client stops waiting that sends this `grpc-timeout`; nil if that is none.
  public static func after(grpcTimeout text: String) -> NIODeadline? {
    GRPCTimeout.parse(text).map { .now() + $0 }
  }
}
