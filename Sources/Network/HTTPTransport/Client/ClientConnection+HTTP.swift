package import KeelsonPrimitives

extension ClientConnection {
  /// Sends a plain HTTP request. Call it on the connection's event loop, where the closures run too. There is no inbound
  /// backpressure.
  /// - Parameter onData: called with each piece of the response's body.
  /// - Parameter onEnd: called once, with OK if the response is complete, whatever its HTTP status.
  package func request(
    _ method: String, _ path: String, headers: Headers, body: Bytes,
    onStatus: @escaping (Int) -> Void,
    onData: @escaping (Bytes) -> Void, onEnd: @escaping (CallStatus) -> Void
  ) {
    mailbox.assertInEventLoop()
    let call = ClientCall(
      path: path, headers: headers, deadline: nil, maxMessageBytes: maxMessageBytes,
      onMessage: onData, onEnd: onEnd)
    call.plain = (method, onStatus)
    call.isHalfClosed = body.isEmpty
    handler.session.start(call)
    handler.session.send(body, on: call)
    handler.session.halfClose(call)
    handler.session.needsFlush()
  }
}
