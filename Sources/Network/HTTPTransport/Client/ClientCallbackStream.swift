public import KeelsonPrimitives

/// A streaming call that delivers each message to a closure on the connection's event loop.
///
/// It suits callers with very many streams, because it needs no task per stream. There is no inbound backpressure. The
/// call lasts until the server ends it, or until `cancel`.
public final class ClientCallbackStream: @unchecked Sendable {
  private let connection: ClientConnection
  /// The call's state. Confined to the event loop, which is why the class is `@unchecked Sendable`.
  private var call: ClientCall?

  init(
    _ connection: ClientConnection, _ path: String, _ headers: Headers,
    onSent: (@Sendable (Int) -> Void)?, onMessage: @escaping @Sendable (Bytes) -> Void,
    onEnd: @escaping @Sendable (CallStatus) -> Void
  ) {
    self.connection = connection
    connection.onLoop {
      let call = ClientCall(
        path: path, headers: headers, deadline: nil, maxMessageBytes: connection.maxMessageBytes,
        onSent: onSent, onMessage: onMessage, onEnd: onEnd)
      self.call = call
      connection.handler.session.start(call)
    }
  }

  /// Sends a message. Thread-safe. Unsent messages are buffered without a limit.
  public func send(_ message: Bytes) {
    connection.onLoop {
      if let call = self.call { self.connection.handler.session.send(message, on: call) }
    }
  }

  /// Thread-safe.
  public func cancel() {
    connection.onLoop {
      guard let call = self.call else { return }
      self.call = nil
      self.connection.handler.session.cancel(call, CallStatus(.cancelled, "context canceled"))
    }
  }
}

extension ClientConnection {
  /// Opens a bidirectional stream whose responses go to `onMessage` on the event loop.
  /// - Parameters:
  ///   - onSent: called with the number of bytes sent, including each message's five-byte prefix. Must not call `send`.
  ///   - onEnd: called once with the final status.
  public func openStream(
    _ path: String, headers: Headers = [], onSent: (@Sendable (Int) -> Void)? = nil,
    onMessage: @escaping @Sendable (Bytes) -> Void,
    onEnd: @escaping @Sendable (CallStatus) -> Void
  ) -> ClientCallbackStream {
    ClientCallbackStream(
      self, path, headers, onSent: onSent, onMessage: onMessage, onEnd: onEnd)
  }
}
