internal import KeelsonCertificates
public import KeelsonHTTPTransport
public import KeelsonPrimitives

/// The handshake of a WebSocket (RFC 6455) on which only the server sends messages.
///
/// To accept one, begin a response with status 101 and `responseHeaders`, and write only with `write(messages:isText:)`.
public struct WebSocket: Sendable {
  /// The start of the subprotocol in which a browser sends its Kubernetes bearer token.
  package static let tokenPrefix = "base64url.bearer.authorization.k8s.io."

  /// The subprotocols that the client offers, in its order.
  public let protocols: [ByteString]
  /// The client's nonce; nil if the handshake is invalid.
  private let key: ByteString?

  /// Returns nil if the request does not ask for a WebSocket. Requests over HTTP/2 never do.
  public init?(_ headers: Headers) {
    func items(_ name: ByteString) -> [ByteString] {
      headers.all(named: name).flatMap { $0.split { $0 == "," || $0.isWhitespace } }.map(
        ByteString.init)
    }
    guard headers.first(named: "upgrade")?.lowercased() == "websocket",
      items("connection").contains(where: { $0.lowercased() == "upgrade" })
    else { return nil }
    protocols = items("sec-websocket-protocol")
    key = items("sec-websocket-version") == ["13"] ? items("sec-websocket-key").first : nil
  }

  /// Returns the headers that accept the handshake, or nil if it has no key or another version than 13.
  public func responseHeaders(protocol chosen: ByteString?) -> Headers? {
    guard let key else { return nil }
    let proof = sha1(Bytes("\(key)258EAFA5-E914-47DA-95CA-C5AB0DC85B11".utf8))
    var headers: Headers = [
      ("upgrade", "websocket"), ("connection", "Upgrade"),
      ("sec-websocket-accept", ByteString(Base64.encoded(proof))),
    ]
    if let chosen { headers.append("sec-websocket-protocol", chosen) }
    return headers
  }
}
