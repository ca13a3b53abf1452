internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore

/// Feeds arbitrary bytes to the server's end of an HTTP/2 connection that serves an echo method.
///
/// The first byte selects how the rest is split into reads, and whether the connection preface is prepended. It traps
/// if the session buffers more than its limits allow.
public func fuzzHTTP2Server(_ bytes: [UInt8]) {
  var configuration = ServerConfiguration()
  configuration.calls.register("/f.F/Unary") { call in call.onRequest { call.finish($0) } }
  configuration.calls.register("/f.F/Stream") { call in
    call.onMessage = { message in
      call.send(message)
      if message.count > 8 { call.pauseReading() }
    }
    call.onWritable = { call.resumeReading() }
    call.onHalfClose = { call.finish() }
  }
  configuration.http = FuzzedHandler()
  configuration.maxConcurrentStreams = 128
  let mailbox = EventLoopMailbox(eventLoop: nil)
  let session = HTTP2ServerSession(
    configuration: configuration, peer: PeerIdentity(remoteAddress: ""), mailbox: mailbox)
  feed(bytes, to: session, mailbox, preface: Bytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)) {
    for call in session.openCalls where call.input.isHolding { call.resumeReading() }
    session.tick()
    let bound = TransportLimits.connectionResponseBytes + 128 * (configuration.maxMessageBytes + 5)
    invariant(session.bufferedBytes >= 0, "\(session.bufferedBytes) bytes are buffered")
    invariant(session.bufferedBytes <= bound, "\(session.bufferedBytes) bytes are buffered")
    invariant(session.assembledBytes >= 0, "\(session.assembledBytes) bytes are assembled")
  }
  session.connectionLost()
  invariant(session.bufferedBytes == 0, "\(session.bufferedBytes) bytes outlive their streams")
  invariant(session.assembledBytes == 0, "\(session.assembledBytes) bytes outlive their streams")
}

private struct FuzzedHandler: HTTPHandler {
  func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    if request.path.hasPrefix("/s") {
      responder.begin(status: 200)
      responder.write(request.body)
      responder.end()
    } else {
      responder.respond(status: 200, body: request.body)
    }
  }
}
