internal import NIOCore
internal import Primitives

extension HTTP1ServerHandler {
  /// Handles the client's input after a 101 response.
  func take(frames input: inout ByteBuffer) {
    while responder != nil, let event = webSocket?.next(&input) {
      switch event {
      // Skipping pongs bounds the output for a client that pings without reading.
      case .ping(let payload): if isWritable { write(.pong, payload) }
      case .close: endWebSocket(code: 1_000)
      case .protocolError: endWebSocket(code: 1_002)
      }
    }
    input.moveReaderIndex(to: input.writerIndex)
  }

  /// Sends the close frame, with a status code of RFC 6455, section 7.4.1.
  func writeClose(code: UInt16) {
    write(.close, [UInt8(code >> 8), UInt8(code & 0xff)])
  }

  private func endWebSocket(code: UInt16) {
    responder.take()?.peerLost()
    writeClose(code: code)
    end()
  }

  private func write(_ opcode: WebSocket.Opcode, _ payload: Bytes) {
    var frame: Bytes = []
    WebSocket.append(opcode, payload[...], to: &frame)
    write(frame)
  }
}
