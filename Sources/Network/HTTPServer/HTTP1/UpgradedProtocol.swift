package import KeelsonPrimitives
internal import NIOCore

/// What an HTTP/1.1 connection carries after a 101 response.
protocol UpgradedProtocol: AnyObject {
  func receive(_ bytes: ByteBuffer)
  /// Called before the server ends the response.
  func willEnd()
}

private final class Tunnel: UpgradedProtocol {
  let onInput: (Bytes) -> Void

  init(_ onInput: @escaping (Bytes) -> Void) { self.onInput = onInput }

  func receive(_ bytes: ByteBuffer) { onInput(Bytes(buffer: bytes)) }

  func willEnd() {}
}

extension HTTPResponder {
  private var connection: HTTP1ServerHandler? { sink as? HTTP1ServerHandler }

  /// Passes all further input to `onInput` unparsed. Call it just before a 101 response begins.
  package func openTunnel(onInput: @escaping (Bytes) -> Void) {
    connection?.upgrade = Tunnel(onInput)
  }

  /// Pauses or resumes the input of a tunnel. What has already been read still arrives.
  package func setReading(_ isReading: Bool) {
    if isReading { connection?.reader?.resume() } else { connection?.reader?.pause() }
  }

  /// Sends messages on a WebSocket, which every other 101 response starts.
  package func write(messages: [ArraySlice<UInt8>], isText: Bool) {
    (connection?.upgrade as? WebSocketSession)?.send(messages, isText: isText)
  }
}
