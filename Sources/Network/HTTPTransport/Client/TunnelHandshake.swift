internal import Glibc
internal import KeelsonPrimitives
internal import NIOCore

/// The messages that open a tunnel through a proxy, without I/O.
///
/// Sources: CONNECT in RFC 9110, section 9.3.6; SOCKS5 in RFC 1928, and its passwords in RFC 1929.
/// No bytes follow the proxy's last response, because in TLS and HTTP the client speaks first.
struct TunnelHandshake {
  enum Action: Equatable {
    /// The proxy's response is incomplete.
    case wait
    case send(Bytes)
    case open
  }

  private enum ExpectedResponse { case connect, socksMethod, socksLogin, socksConnect }

  private enum SOCKS {
    static let version: UInt8 = 5
    static let loginVersion: UInt8 = 1
    static let noAuthentication: UInt8 = 0
    static let password: UInt8 = 2
    static let connect: UInt8 = 1
    static let ipv4: UInt8 = 1
    static let name: UInt8 = 3
    static let ipv6: UInt8 = 4
    static let errors: [UInt8: String] = [
      1: "general failure", 2: "not allowed by its rules", 3: "network unreachable",
      4: "host unreachable", 5: "connection refused", 6: "TTL expired",
      7: "command not supported", 8: "address type not supported",
    ]
  }

  private static let responseBytesMax = 16_384

  /// The client's first message.
  let greeting: Bytes
  private let server: Endpoint
  private var login: HTTPProxy.Login?
  private var expected: ExpectedResponse
  private var response: Bytes = []

  init(through proxy: HTTPProxy, to server: Endpoint) {
    self.server = server
    switch proxy.scheme {
    case .http, .https:
      let credentials = proxy.authorization.map { "proxy-authorization: \($0)\r\n" } ?? ""
      greeting = Bytes("CONNECT \(server) HTTP/1.1\r\nhost: \(server)\r\n\(credentials)\r\n".utf8)
      expected = .connect
    case .socks5(let login):
      let methods =
        login == nil ? [SOCKS.noAuthentication] : [SOCKS.noAuthentication, SOCKS.password]
      greeting = [SOCKS.version, UInt8(methods.count)] + methods
      expected = .socksMethod
      self.login = login
    }
  }

  /// Takes the next bytes from the proxy.
  mutating func receive(_ bytes: Bytes) throws(TransportError) -> Action {
    response += bytes
    guard response.count <= Self.responseBytesMax else {
      throw TransportError(.connect, "the proxy's response is too long")
    }
    guard response.count >= 2 else { return .wait }

    switch expected {
    case .connect: return try readConnect()
    case .socksMethod: return try readMethod()
    case .socksLogin:
      guard response[1] == 0 else { throw Self.refusal("wrong user name or password") }
      return try send(connectRequest(), expecting: .socksConnect)
    case .socksConnect: return try readSOCKSConnect()
    }
  }

  private func readConnect() throws(TransportError) -> Action {
    guard response.firstRange(of: "\r\n\r\n".utf8) != nil else { return .wait }
    let status = response.prefix(100).drop { $0 != 0x20 }.dropFirst().prefix {
      $0 >= 0x20 && $0 < 0x7f
    }
    guard status.first == UInt8(ascii: "2") else {
      throw Self.refusal(String(decoding: status, as: UTF8.self))
    }
    return .open
  }

  private mutating func readMethod() throws(TransportError) -> Action {
    guard response[0] == SOCKS.version else { throw Self.otherProtocol }
    if response[1] == SOCKS.noAuthentication {
      return try send(connectRequest(), expecting: .socksConnect)
    }
    guard let login else { throw Self.refusal("it requires authentication") }
    guard response[1] == SOCKS.password else { throw Self.refusal("it accepts no password") }

    let user = try Self.lengthPrefixed(login.user, called: "user name")
    let password = try Self.lengthPrefixed(login.password, called: "password")
    return send([SOCKS.loginVersion] + user + password, expecting: .socksLogin)
  }

  private func readSOCKSConnect() throws(TransportError) -> Action {
    guard response[1] == 0 else {
      throw Self.refusal(SOCKS.errors[response[1]] ?? "error \(response[1])")
    }
    guard response.count > 4 else { return .wait }

    // The response ends with the proxy's own address and port.
    let addressBytes =
      switch response[3] {
      case SOCKS.ipv4: 4
      case SOCKS.ipv6: 16
      case SOCKS.name: 1 + Int(response[4])
      default: throw Self.otherProtocol
      }
    return response.count < 4 + addressBytes + 2 ? .wait : .open
  }

  /// The proxy resolves names, because the client may not know those of the server's network.
  private func connectRequest() throws(TransportError) -> Bytes {
    guard case .tcp(let host, let port) = server else {
      throw TransportError(.connect, "a proxy cannot lead to a Unix domain socket")
    }
    var binary = Bytes(repeating: 0, count: 16)
    let address: Bytes
    if unsafe inet_pton(AF_INET, host, &binary) == 1 {
      address = [SOCKS.ipv4] + binary.prefix(4)
    } else if unsafe inet_pton(AF_INET6, host, &binary) == 1 {
      address = [SOCKS.ipv6] + binary
    } else {
      address = [SOCKS.name] + (try Self.lengthPrefixed(host, called: "host name"))
    }
    let portBytes = [UInt8(truncatingIfNeeded: port >> 8), UInt8(truncatingIfNeeded: port)]
    return [SOCKS.version, SOCKS.connect, 0] + address + portBytes
  }

  private mutating func send(_ bytes: Bytes, expecting next: ExpectedResponse) -> Action {
    expected = next
    response = []
    return .send(bytes)
  }

  private static func lengthPrefixed(_ text: String, called name: String) throws(TransportError)
    -> Bytes
  {
    guard let length = UInt8(exactly: text.utf8.count) else {
      throw TransportError(.connect, "a \(name) has at most 255 bytes in SOCKS5")
    }
    return [length] + text.utf8
  }

  private static func refusal(_ reason: String) -> TransportError {
    TransportError(.connect, "the proxy refused the connection: \(reason)")
  }

  private static let otherProtocol = TransportError(.connect, "the proxy does not speak SOCKS5")
}
