import KeelsonPrimitives
import Testing

@testable import KeelsonHTTPTransport

@Suite("The handshake with a proxy")
struct TunnelHandshakeTests {
  private func handshake(_ scheme: HTTPProxy.Scheme) -> TunnelHandshake {
    var proxy = HTTPProxy(.tcp(host: "proxy.test", port: 1))
    proxy.scheme = scheme
    return TunnelHandshake(through: proxy, to: .tcp(host: "a", port: 443))
  }

  /// Passes a response byte by byte, and returns the action after its last byte.
  private func receive(_ response: Bytes, in handshake: inout TunnelHandshake) throws
    -> TunnelHandshake.Action
  {
    for byte in response.dropLast() {
      let action = try handshake.receive([byte])
      #expect(action == .wait)
    }
    return try handshake.receive(Bytes(response.suffix(1)))
  }

  @Test(
    "SOCKS5 waits for the proxy's whole address",
    arguments: [[1, 0, 0, 0, 0], [3, 2, 97, 98], [4] + Bytes(repeating: 0, count: 16)] as [Bytes])
  func socks(address: Bytes) throws {
    var socks = handshake(.socks5(.init(user: "u", password: "")))
    #expect(socks.greeting == [5, 2, 0, 2])
    #expect(try receive([5, 2], in: &socks) == .send([1, 1, 117, 0]))
    #expect(try receive([1, 0], in: &socks) == .send([5, 1, 0, 3, 1, 97, 1, 187]))

    let response: Bytes = [5, 0, 0] + address + [0, 0]
    #expect(try receive(response, in: &socks) == .open)
  }

  @Test(
    "a failure of SOCKS5 has its reason",
    arguments: [
      ([Bytes("HTTP/1.1 400".utf8)], "does not speak SOCKS5"),
      ([[5, 255]], "requires authentication"), ([[5, 0], [5, 5]], "connection refused"),
      ([[5, 0], [5, 0, 0, 9, 0]], "does not speak SOCKS5"),
    ] as [([Bytes], String)])
  func failure(responses: [Bytes], reason: String) {
    var socks = handshake(.socks5(nil))
    let error = #expect(throws: TransportError.self) {
      for response in responses { _ = try socks.receive(response) }
    }
    #expect(error?.message.contains(reason) == true)
  }

  @Test("CONNECT waits for the end of the headers, up to a limit")
  func connect() throws {
    var complete = handshake(.http)
    #expect(try receive(Bytes("HTTP/1.1 200 OK\r\nvia: a\r\n\r\n".utf8), in: &complete) == .open)

    var endless = handshake(.http)
    #expect(throws: TransportError.self) {
      try endless.receive(Bytes(repeating: 97, count: 20_000))
    }
  }
}
