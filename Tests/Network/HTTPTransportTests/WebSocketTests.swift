import KeelsonPrimitives
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

@Suite("WebSocket handshakes")
struct WebSocketTests {
  @Test("the handshake of RFC 6455, section 1.3")
  func handshake() throws {
    var headers: Headers = [
      ("upgrade", "WebSocket"), ("connection", "keep-alive, Upgrade"),
      ("sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ=="),
      ("sec-websocket-protocol", "chat, superchat"),
    ]
    #expect(
      try #require(WebSocket(headers)).responseHeaders(protocol: nil) == nil, "it has no version")
    headers.append("sec-websocket-version", "13")
    let socket = try #require(WebSocket(headers))
    #expect(socket.protocols == ["chat", "superchat"])
    #expect(
      socket.responseHeaders(protocol: nil)?.first(named: "sec-websocket-accept")
        == "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=")
    #expect(WebSocket([("upgrade", "h2c"), ("connection", "Upgrade")]) == nil)
  }
}
