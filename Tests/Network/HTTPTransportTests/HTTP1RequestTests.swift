import Foundation
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonPrimitives
import Testing

@Suite("Requests over HTTP/1.1")
struct HTTP1RequestTests {
  /// Echoes the request; at `/late` after a delay.
  private struct Echo: HTTPHandler {
    func handle(_ request: HTTPRequest, responder: HTTPResponder) {
      let fields = ["host", "content-type"].map { request.headers.first(named: $0) ?? "-" }
      let text = "\(request.method) \(request.path) \(fields.joined(separator: " ")) "
      if request.path != "/late" {
        return responder.respond(status: 200, body: Bytes(text.utf8) + request.body)
      }
      responder.schedule(afterSeconds: 3) { responder.respond(status: 200) }
    }
  }

  private static func send(
    _ request: HTTP1Request, to endpoint: Endpoint, trusting trust: ServerTrust?,
    seconds: Double = 30, limit: Int = 1_000
  ) async -> Result<HTTPResponse, TransportError> {
    await withCheckedContinuation { continuation in
      request.send(to: endpoint, trusting: trust, seconds: seconds, limit: limit) {
        continuation.resume(returning: $0)
      }
    }
  }

  private static func code(_ result: Result<HTTPResponse, TransportError>) -> TransportError.Code? {
    if case .failure(let error) = result { error.code } else { nil }
  }

  private static func trust(_ certificates: TestCertificates, _ name: String) throws -> ServerTrust
  {
    try ServerTrust(
      authorities: Bytes(Data(contentsOf: URL(filePath: certificates.path(name + ".pem")))))
  }

  @Test("a server gets a body if its certificate is from the right CA")
  func trust() async throws {
    let certificates = try TestCertificates()
    let server = try await EchoServer.start {
      $0.http = Echo()
      $0.tls = certificates.server(.none)
    }
    let trust = try Self.trust(certificates, "ca")
    var request = HTTP1Request("POST", "/a?b=c")
    request.host = "hook.example"
    request.headers = [("content-type", "text/x")]
    request.body = Bytes("body".utf8)
    let response = try await Self.send(request, to: server.endpoint, trusting: trust).get()
    #expect(response.status == 200)
    #expect(String(decoding: response.body, as: UTF8.self) == "POST /a hook.example text/x body")

    request.serverName = "localhost"
    #expect(try await Self.send(request, to: server.endpoint, trusting: trust).get().status == 200)
    // A matching address does not make up for a wrong name.
    request.serverName = "hook.shop.svc"
    #expect(
      await Self.send(request, to: server.endpoint, trusting: trust)
        == .failure(TransportError(.tls, "the certificate is for another name")))
    request.serverName = nil
    let unknown = await Self.send(
      request, to: server.endpoint, trusting: try Self.trust(certificates, "other"))
    #expect(
      unknown
        == .failure(
          TransportError(
            .tls, "the certificate is not signed by a trusted CA, or is not valid now")))
    #expect(throws: TransportError.self) { try ServerTrust(authorities: Bytes("a".utf8)) }
    await server.server.shutdown()
  }

  /// The bundle `far` holds the server's own certificate, so that another verifier than BoringSSL's runs.
  @Test(
    "through a proxy, the certificate must be for the server, and not for the proxy",
    arguments: ["ca", "far"])
  func proxy(bundle: String) async throws {
    let certificates = try TestCertificates()
    try certificates.leaf(
      "far", by: "ca", names: "IP:127.0.0.2,IP:::1,DNS:127.0.0.4,DNS:far.test")
    let far = try await EchoServer.start {
      $0.http = Echo()
      $0.tls = .server(
        certificateFile: certificates.path("far.pem"), privateKeyFile: certificates.path("far.key"))
    }
    // This one's certificate has the address of the proxy.
    let near = try await EchoServer.start {
      $0.http = Echo()
      $0.tls = certificates.server(.none)
    }

    func failure(_ server: Endpoint, as host: String, named name: String? = nil) async throws
      -> TransportError.Code?
    {
      let trusted = server == near.endpoint && bundle == "far" ? "server" : bundle
      var request = HTTP1Request("GET", "/")
      request.proxy = try LoopbackTunnel(toPort: server.port).proxy
      request.serverName = name
      return Self.code(
        await Self.send(
          request, to: .tcp(host: host, port: 443), trusting: try Self.trust(certificates, trusted))
      )
    }

    for host in ["127.0.0.2", "::1", "far.test"] {
      #expect(try await failure(far.endpoint, as: host) == nil, "\(host)")
    }
    for host in ["127.0.0.3", "127.0.0.4", "other.test"] {
      #expect(try await failure(far.endpoint, as: host) == .tls, "\(host)")
      #expect(try await failure(near.endpoint, as: host) == .tls, "\(host)")
    }

    // A server name replaces the host, also if it is an address.
    #expect(try await failure(far.endpoint, as: "127.0.0.3", named: "127.0.0.2") == nil)
    #expect(try await failure(far.endpoint, as: "127.0.0.2", named: "127.0.0.3") == .tls)
    await far.server.shutdown()
    await near.server.shutdown()
  }

  @Test(
    "a response is read in chunks, after 100 Continue, and until the server closes",
    arguments: [
      "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n",
      "HTTP/1.1 200 OK\r\n\r\nabc", "HTTP/1.1 200 OK\r\ncontent-length: 3\r\n\r\nabcdef",
    ])
  func responses(_ response: String) async throws {
    var request = HTTP1Request("POST", "/")
    request.body = Bytes("body".utf8)
    let server = try ScriptedServer([[response]])
    let found = try await Self.send(request, to: server.endpoint, trusting: nil).get()
    #expect(found.status == 200 && found.body == Bytes("abc".utf8))
  }

  @Test(
    "a partial response is an error, and does not count as a failure to connect",
    arguments: [
      "", "HTTP/1.1 200 OK\r\ncontent-le", "HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nabc",
      "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n3\r\nabc\r\n", "220 mail ready\r\n",
    ])
  func halves(_ response: String) async throws {
    let found = try await Self.send(
      HTTP1Request("GET", "/"), to: ScriptedServer([[response]]).endpoint, trusting: nil)
    #expect(Self.code(found) == .closed, "\(found)")
  }

  @Test("a late response, an oversized one, and a missing one are distinguished")
  func failures() async throws {
    let server = try await EchoServer.start { $0.http = Echo() }
    let late = await Self.send(
      HTTP1Request("GET", "/late"), to: server.endpoint, trusting: nil, seconds: 0.2)
    #expect(Self.code(late) == .timeout)
    let long = await Self.send(
      HTTP1Request("GET", "/long"), to: server.endpoint, trusting: nil, limit: 5)
    #expect(Self.code(long) == .closed)
    await server.server.shutdown()
    // Not the server's port, which another test may have got by now.
    let unused = Endpoint.tcp(host: "127.0.0.1", port: 1)
    let refused = await Self.send(HTTP1Request("GET", "/"), to: unused, trusting: nil)
    #expect(refused == .failure(TransportError(.connect, "connection refused")))
  }
}
