internal import KeelsonPrimitives

extension CallRouter {
  /// Makes some calls of a registered method wait before the method sees them. The requests of a stream keep their
  /// order, and flow control holds them back meanwhile.
  /// - Parameter mustWait: runs once for each call, on its event loop.
  /// - Parameter wait: calls `proceed` once, on the call's event loop.
  package mutating func delay(
    _ path: String, if mustWait: @escaping @Sendable (_ call: ServerCall) -> Bool,
    until wait:
      @escaping @Sendable (_ call: ServerCall, _ proceed: @escaping @Sendable () -> Void) -> Void
  ) {
    switch resolve(ByteString(path)) {
    case .failure: break
    case .success(.streaming(let handler)):
      register(path) { call in
        guard mustWait(call) else { return handler.handle(call) }
        let stream = WaitingStream(call)
        wait(call) { stream.pass(to: handler) }
      }
    case .success(.unary(let body)):
      registerUnary(path) { call, message in
        guard mustWait(call) else { return body(call, message) }
        wait(call) { if !call.isFinished { body(call, message) } }
      }
    }
  }
}

/// A streaming call that its handler has not seen yet.
///
/// `@unchecked Sendable`: confined to the call's event loop.
private final class WaitingStream: @unchecked Sendable {
  private let call: ServerCall
  /// An in-process caller sends its first message, and may half-close, even while reading is paused.
  private var messages: [Bytes] = []

  init(_ call: ServerCall) {
    self.call = call
    call.pauseReading()
    call.onMessage = { self.messages.append($0) }
  }

  func pass(to handler: any CallHandler) {
    if call.isFinished { return }
    let wasHalfClosed = call.isHalfClosed
    call.onMessage = nil
    // `resumeReading` would deliver later messages too early.
    call.state.isPaused = false

    handler.handle(call)
    for message in messages where !call.isFinished {
      call.receive(message)
    }
    if wasHalfClosed, !call.isFinished {
      call.halfClose()
    }

    // The handler may have paused the call itself.
    if call.state.isPaused { return }
    call.pauseReading()
    call.resumeReading()
  }
}
