import KeelsonPrimitives
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

@Suite("header blocks that exceed nghttp2's limit")
struct LongHeaderTests {
  private static let long: Headers = [("x-long", ByteString(repeating: "a", count: 70_000))]
  private static let many: Headers = {
    var headers = Headers()
    for _ in 0..<6_000 { headers.append("x", "y") }
    return headers
  }()

  private struct LongPage: HTTPHandler {
    func handle(_ request: HTTPRequest, responder: HTTPResponder) {
      responder.respond(
        status: 200, headers: LongHeaderTests.long, body: request.path == "/body" ? [1] : [])
    }
  }

  /// Runs one call, and checks that its stream is released and that the connection still works.
  private func status(
    headers: Headers = [], _ handler: @escaping @Sendable (ServerCall) -> Void
  ) -> CallStatus? {
    var configuration = ServerConfiguration()
    configuration.calls = EchoServer.router()
    configuration.calls.register("/test.Long/Call") { call in call.onRequest { _ in handler(call) }
    }
    let pair = SessionPair(server: configuration)
    let call = pair.call("/test.Long/Call", [[]], headers: headers)
    pair.pump()
    let next = pair.call("/test.Echo/Unary", [[1]])
    pair.pump()
    #expect(next.status == .ok)
    #expect(pair.server.openStreams == 0 && pair.client.openStreams == 0)
    #expect(pair.server.bufferedBytes == 0)
    return call.status
  }

  @Test(
    "a status keeps its code, and its message is truncated between two scalars",
    arguments: ["a", "%", "ü", "😀"], [false, true])
  func statusMessage(unit: String, isAfterMessage: Bool) throws {
    let text = String(repeating: unit, count: 100_000)
    let status = try #require(
      status { call in
        if isAfterMessage { call.send([1]) }
        call.finish(CallStatus(.notFound, text))
      })
    let count = (TransportLimits.statusMessageBytes - 3) / PercentEncoding.encode(unit).utf8.count
    #expect(status == CallStatus(.notFound, String(repeating: unit, count: count) + "..."))
  }

  @Test("a status message at the limit is unchanged")
  func messageAtLimit() {
    let text = String(repeating: "a", count: TransportLimits.statusMessageBytes - 3) + "%"
    #expect(status { $0.finish(CallStatus(.notFound, text)) }?.message == text)
  }

  @Test("response headers and trailers reset the stream", arguments: [false, true])
  func response(isOneField: Bool) {
    let fields = isOneField ? Self.long : Self.many
    let handlers: [@Sendable (ServerCall) -> Void] = [
      { $0.sendHeaders(fields) },
      { $0.finish(.ok, trailers: fields) },
      { call in
        call.sendHeaders(fields)
        call.finish([1])
      },
      { call in
        call.send([1])
        call.finish(.ok, trailers: fields)
      },
    ]
    for handler in handlers { #expect(status(handler)?.code == .internalError) }
  }

  @Test("a request fails with a status that is not retried", arguments: [false, true])
  func request(isOneField: Bool) {
    let status = status(headers: isOneField ? Self.long : Self.many) { $0.finish() }
    #expect(status == CallStatus(.internalError, "the request's header list is too large"))
  }

  @Test("a plain HTTP/2 response resets the stream", arguments: ["/body", "/empty"])
  func plainResponse(path: String) {
    var configuration = ServerConfiguration()
    configuration.http = LongPage()
    let raw = RawClient(configuration)
    raw.send(RawClient.frame(1, 5, 1, RawClient.request(path, contentType: "text/plain")))
    let frames = raw.frames.filter { $0.stream == 1 }
    #expect(frames.map(\.type) == [3] && frames.first?.payload == [0, 0, 0, 2])
    #expect(raw.server.openStreams == 0 && raw.server.bufferedBytes == 0)
  }
}
