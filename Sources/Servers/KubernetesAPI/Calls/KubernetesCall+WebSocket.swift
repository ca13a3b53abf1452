internal import KeelsonAPIMachinery
internal import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Watches over WebSocket, in which each event is one message.
extension KubernetesCall {
  /// Returns the headers that accept a WebSocket for a watch or a log; nil if the client asks for none.
  func acceptWebSocket() throws(APIError) -> Headers? {
    guard let socket = WebSocket(request.headers) else { return nil }
    // The token must not be echoed.
    let chosen = socket.protocols.first { !$0.hasPrefix(ByteString(WebSocket.tokenPrefix)) }
    guard let headers = socket.responseHeaders(protocol: chosen) else {
      throw .badRequest(
        "a WebSocket handshake needs Sec-WebSocket-Key, and Sec-WebSocket-Version 13")
    }
    return headers
  }

  /// Sends a part of a streamed response. For a watch, it must consist of whole events.
  func write(_ chunk: Bytes) {
    guard results.upgradeHeaders != nil else {
      return responder.write(eventCompression?.compress(chunk, isLast: false) ?? chunk)
    }
    var messages: [ArraySlice<UInt8>] = []
    var rest = chunk[...]
    let isText = form.encoding != .protobuf
    while !rest.isEmpty {
      let end: Int
      if isText {
        end = rest.firstIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? rest.endIndex
      } else {
        // A message has its own length, so the event's length prefix is dropped.
        let length = rest.prefix(4).reduce(0) { $0 << 8 | Int($1) }
        rest = rest.dropFirst(4)
        end = rest.startIndex + length
      }
      messages.append(rest[..<end])
      rest = rest[end...]
    }
    responder.write(messages: messages, isText: isText)
  }
}
