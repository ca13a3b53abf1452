internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives

/// A server to which requests are proxied.
struct Backend: Hashable, Sendable {
  /// How the server is verified, and which client certificate it gets.
  enum TLS: Hashable {
    /// Neither side is authenticated.
    case anonymous
    case kubelet(verifies: Bool)
    /// Without a CA bundle, the extension is not verified. An empty one selects the system's CAs.
    case frontProxy(caBundle: Bytes?)
  }

  var host: ByteString
  var port: Int
  var tls: TLS?
  /// The name in its certificate, if that is not `host`.
  var serviceName: ByteString?

  var authority: ByteString { ByteString(Endpoint.tcp(host: String(host), port: port).description) }

  func request(_ method: ByteString, _ target: ByteString) -> HTTP1Request {
    // HTTP/2 allows spaces in a path, which would end it in HTTP/1.1.
    var request = HTTP1Request(String(method), String(escaped(target) { $0 > 0x20 && $0 < 0x7f }))
    request.host = String(authority)
    request.serverName = (serviceName ?? (IPAddress(host) == nil ? host : nil)).map(String.init)
    return request
  }
}

/// Percent-encodes a text. By default, only the unreserved characters of RFC 3986 are kept.
func escaped(_ text: ByteString, keeping isKept: (UInt8) -> Bool = isUnreserved) -> ByteString {
  text.utf8.map {
    isKept($0)
      ? ByteString(Unicode.Scalar($0))
      : ($0 < 16 ? "%0" : "%") + ByteString($0, radix: 16, uppercase: true)
  }.joined()
}

func isUnreserved(_ byte: UInt8) -> Bool {
  (0x61...0x7a).contains(byte | 0x20) || (0x30...0x39).contains(byte) || "-._~".utf8.contains(byte)
}

extension ByteString {
  /// Splits at each occurrence of an ASCII character.
  func parts(_ separator: Unicode.Scalar) -> [ByteString] {
    utf8.split(separator: UInt8(ascii: separator), omittingEmptySubsequences: false)
      .map { ByteString(decoding: $0) }
  }
}
