import KeelsonMemory
import KeelsonPrimitives
import KeelsonTestSupport
import NIOCore
import NIOEmbedded
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

/// Responds with a description of the request.
private struct Description: HTTPHandler {
  func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    let query = request.query.map { "?\($0)" } ?? ""
    let fields = ["host", "x-a"].map { request.headers.first(named: $0) ?? "-" }
    let text = "\(request.method) \(request.path)\(query) \(fields.joined(separator: ","))|"
    responder.respond(status: 200, body: Bytes(text.utf8) + request.body + Bytes(";".utf8))
  }
}

@Suite("Requests over HTTP/1.1, as clients write them")
struct HTTP1RequestReaderTests {
  /// Returns a connection's response to input that arrives in these pieces.
  private static func response(_ pieces: [String]) throws -> String {
    let loop = EmbeddedEventLoop()
    let channel = EmbeddedChannel(loop: loop)
    var configuration = ServerConfiguration()
    configuration.http = Description()
    configuration.maxRequestBytes = 100
    let acceptor = try ConnectionAcceptor(
      configuration: configuration,
      mailboxes: [ObjectIdentifier(loop): EventLoopMailbox(eventLoop: loop)],
      registry: ConnectionRegistry(), budget: MemoryBudget(capacity: .max))
    try acceptor.accept(channel).wait()
    try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
    for piece in pieces { _ = try? channel.writeInbound(ByteBuffer(string: piece)) }
    var text = ""
    while let piece = try channel.readOutbound(as: ByteBuffer.self) {
      text += String(buffer: piece)
    }
    _ = try? channel.finish()
    return text
  }

  /// Returns the bodies of responses, without their heads.
  private static func bodies(_ response: String) -> String {
    response.split(separator: ";").map { part in
      part.firstRange(of: "\r\n\r\n").map { String(part[$0.upperBound...]) } ?? String(part)
    }.joined(separator: ";")
  }

  @Test("are parsed in every form, and wherever they are split in two")
  func forms() throws {
    let requests: KeyValuePairs = [
      "GET /a?b=c%20d HTTP/1.1\r\nHost: h\r\nX-A: 1\r\n\r\n": "GET /a?b=c%20d h,1|",
      // The same fields again, and others.
      "GET /b HTTP/1.1\r\nHost: h\r\nX-A: 1\r\n\r\n": "GET /b h,1|",
      "GET /b HTTP/1.1\r\nHost: h\r\nX-A: 2\r\n\r\n": "GET /b h,2|",
      "PUT /c HTTP/1.1\r\nhost:  h\r\ncontent-length: 3\r\nConnection: Keep-Alive\r\n\r\nxyz":
        "PUT /c h,-|xyz",
      "PUT /c HTTP/1.1\r\nhost: h\r\ncontent-length: 2\r\n\r\nab": "PUT /c h,-|ab",
      "DELETE /d HTTP/1.1\r\n\r\n": "DELETE /d -,-|",
      // Forms that only swift-nio's parser supports.
      "OPTIONS * HTTP/1.1\r\nHost: h\r\n\r\n": "OPTIONS * h,-|",
      "POST /e HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n":
        "POST /e -,-|abc",
      "GET /f HTTP/1.1\r\nHost: h\r\nX-A: \u{e9}\r\n\r\n": "GET /f h,\u{e9}|",
      "GET /g HTTP/1.1\r\nHost: h \t\r\nX-A: \t1 2 \r\n\r\n": "GET /g h,1 2|",
      "GET HTTP://h:1/i?j=/ HTTP/1.1\r\nHost: x\r\n\r\n": "GET /i?j=/ h:1,-|",
      "GET https://h HTTP/1.1\r\n\r\n": "GET / h,-|",
    ]
    for (request, expected) in requests {
      #expect(Self.bodies(try Self.response([request])) == expected)
    }
    let all = requests.map(\.key).joined()
    let expected = requests.map(\.value).joined(separator: ";")
    #expect(Self.bodies(try Self.response([all])) == expected)
    let bytes = Array(all.utf8)
    for place in 1..<bytes.count {
      let pieces = [bytes[..<place], bytes[place...]].map { String(decoding: $0, as: UTF8.self) }
      // A split inside a character cannot be sent as a string.
      if pieces.joined() != all { continue }
      #expect(Self.bodies(try Self.response(pieces)) == expected, "cut at \(place)")
    }
  }

  @Test(
    "that two parsers could interpret differently are rejected",
    arguments: [
      "Content-Length: 1\r\nContent-Length: 1\r\n\r\na", "Content-Length: +1\r\n\r\na",
      "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
      "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n", "Transfer-Encoding:\r\n\r\n",
      "Content-Length : 1\r\n\r\na",
      "Content-Length: 1 1\r\n\r\na", " Content-Length: 1\r\n\r\na", "A\r\n\r\n", ": a\r\n\r\n",
    ])
  func doubtful(_ fields: String) throws {
    let usual = "POST /a HTTP/1.1\r\nContent-Length: 1\r\n\r\na"
    for start in ["", usual] {
      let response = try Self.response([start + "POST /b HTTP/1.1\r\n" + fields])
      #expect(!response.contains("POST /b"), "\(response)")
    }
  }

  @Test(
    "are read as swift-nio's parser reads them, however odd they are",
    arguments: TestSettings.seeds(4, long: 40))
  func bothReaders(seed: UInt64) throws {
    // After this request, swift-nio's parser handles all the rest.
    let first = "OPTIONS /first HTTP/1.1\r\n\r\n"
    let firstResponse = try Self.response([first])
    let replay = TestSettings.replay(seed: seed, filter: "HTTPTransportTests.*/bothReaders")
    var random = SplitMix64(seed: seed)
    for _ in 0..<400 {
      let requests = (0..<3).map { _ in Self.oddRequest(&random) }.joined()
      let expected = try Self.response([first + requests])
      #expect(expected.hasPrefix(firstResponse))
      #expect(
        try Self.response([requests]) == expected.dropFirst(firstResponse.count),
        "\(requests.debugDescription); \(replay)")
    }
  }

  /// Returns a request in which each part is sometimes unusual or invalid.
  private static func oddRequest(_ random: inout SplitMix64) -> String {
    func choice(_ usual: [String], _ odd: [String]) -> String {
      (Int.random(in: 0..<8, using: &random) == 0 ? odd : usual).randomElement(using: &random) ?? ""
    }
    var text = choice(
      ["GET", "POST", "DELETE", "HEAD"], ["get", "CONNECT", "WHAT", "\r\nPUT", ""])
    text += choice(
      [" /a", " /a?b=c"], [" /a?b?c", " //a", " /a#b", " h:1", " *", " /a b", " /\"{}|^<"])
    text += choice([" HTTP/1.1"], [" HTTP/1.0", " HTTP/1.2", " HTTP/2.0", "  HTTP/1.1", ""])
    text += choice(["\r\n"], ["\n", "\r", "\r\r\n", "\r\n "])
    for _ in 0..<Int.random(in: 0..<4, using: &random) {
      text += choice(
        ["Host: h", "X-A: 1", "x-a:", "Content-Length: 2", "Connection: keep-alive"],
        [
          "X-A", "X-A : 1", "X_A: 1", "X-A: 1 ", ": 1", "X-A: \u{e9}", "X-A: \u{0}",
          "Content-Length:",
          "Content-Length: 02", "Content-Length: 2 ", "Content-Length: 2, 2", "Content-Length: -2",
          "Content-Length: 0x2", "Content-Length: 18446744073709551618", "Content-Length: 101",
          "Transfer-Encoding: chunked", "Transfer-Encoding: Chunked ",
          "Transfer-Encoding: identity",
          "Transfer-Encoding: chunked, x", "Connection: close", "Connection: Upgrade",
          "Upgrade: h2c",
          "Expect: 100-continue", "Proxy-Connection: close", "Trailer: X-A",
        ])
      text += choice(["\r\n"], ["\n", "\r", "\r\n ", "\r\n\t", " \r\n", "\r\r\n"])
    }
    text += choice(["\r\n"], ["\n", "\r\r\n", " \r\n"])
    return text
      + choice(["", "ab"], ["a", "2\r\nab\r\n0\r\n\r\n", "2;x=\"\r\n\"\nab\r\n0\r\n\r\n", "\r\n"])
  }

  @Test("of HTTP/1.0 clients are rejected if they are chunked")
  func olderChunks() throws {
    let fields = "Connection: keep-alive\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"
    let response = try Self.response(["POST /a HTTP/1.0\r\n" + fields + "GET /b HTTP/1.0\r\n\r\n"])
    #expect(response.hasPrefix("HTTP/1.0 400 ") && !response.contains("/b"), "\(response)")
  }

  @Test("that ask for a tunnel close the connection, since nothing after them is read")
  func tunnel() throws {
    #expect(try Self.response(["CONNECT h:1 HTTP/1.1\r\n\r\n"]).contains("connection: close\r\n"))
  }

  @Test("of HTTP/1.0 clients get one response, whatever their Expect header")
  func expectation() throws {
    let fields = "Expect: 100-continue\r\nContent-Length: 1\r\n\r\na"
    #expect(try Self.response(["POST /a HTTP/1.0\r\n" + fields]).hasPrefix("HTTP/1.0 200 "))
    #expect(try Self.response(["POST /a HTTP/1.1\r\n" + fields]).hasPrefix("HTTP/1.1 100 "))
  }

  @Test("may have hundreds of header fields, and not thousands")
  func manyFields() throws {
    let field = "Impersonate-Group: a\r\n"
    for (count, status) in [(1_000, 200), (3_000, 400)] {
      let fields = String(repeating: field, count: count)
      let response = try Self.response(["GET /a HTTP/1.1\r\n\(fields)\r\n"])
      #expect(response.hasPrefix("HTTP/1.1 \(status) "), "\(response.prefix(100))")
    }
  }

  @Test("whose head is too long are rejected, even if it arrives at once")
  func longHead() throws {
    // Under TLS this much can arrive in one read.
    let text = String(repeating: "a", count: TransportLimits.headerListBytes)
    let fields = try Self.response(["GET /a HTTP/1.1\r\nX-A: \(text)\r\n\r\n"])
    #expect(fields.hasPrefix("HTTP/1.1 431 "), "\(fields.prefix(100))")
    let target = try Self.response(["GET /\(text)\(text) HTTP/1.1\r\n\r\n"])
    #expect(target.hasPrefix("HTTP/1.1 400 "), "\(target.prefix(100))")
  }

  @Test("with a body that is too long are rejected, however it arrives")
  func longBody() throws {
    let head = "POST /a HTTP/1.1\r\nContent-Length: 101\r\n\r\n"
    let body = String(repeating: "a", count: 101)
    for pieces in [[head + body], [head, body], [head + "a", String(body.dropFirst())]] {
      let response = try Self.response(pieces + ["GET /b HTTP/1.1\r\n\r\n"])
      #expect(response.hasPrefix("HTTP/1.1 413 ") && !response.contains("/b"), "\(response)")
    }
  }
}
