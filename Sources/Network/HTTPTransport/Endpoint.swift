/// Where a server listens, or a client connects to.
public enum Endpoint: Sendable, Hashable, CustomStringConvertible {
  /// A host name or address, and a port; port 0 lets the system choose when listening.
  case tcp(host: String, port: Int)
  case unix(path: String)

  /// `host:port` or `unix:path`; IPv6 addresses in brackets.
  public var description: String {
    switch self {
    case .tcp(let host, let port):
      host.utf8.contains(UInt8(ascii: ":")) ? "[\(host)]:\(port)" : "\(host):\(port)"
    case .unix(let path): "unix:\(path)"
    }
  }

  /// The host name or address, or nil for a Unix domain socket.
  package var host: String? {
    if case .tcp(let host, _) = self { return host }
    return nil
  }

  /// The host, as a client sends it in `:authority`.
  package var authority: String {
    if case .unix = self { return "localhost" }
    return description
  }
}

public typealias ListenAddress = Endpoint

/// An error in binding a listener, connecting, or making a plain HTTP request.
public struct TransportError: Error, Sendable, Hashable, CustomStringConvertible {
  public enum Code: Sendable, Hashable {
    /// The address is in use, invalid, or not local.
    case bind
    /// The server is unreachable.
    case connect
    /// The TLS files cannot be used, or the handshake failed.
    case tls
    case timeout
    /// The server or connection is closed.
    case closed
  }

  public var code: Code
  public var message: String

  public init(_ code: Code, _ message: String) {
    self.code = code
    self.message = message
  }

  public var description: String { message }
}
