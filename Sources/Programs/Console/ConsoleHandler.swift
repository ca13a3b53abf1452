internal import CKeelsonConsole
internal import KeelsonCertificates
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import Synchronization

/// Serves the console's files, and its data to the holder of the token.
///
/// The token travels in a header. A cookie would also go to every other port of the same host.
final class ConsoleHandler: HTTPHandler {
  private static let requestsMax = 16
  private static let contentTypes = [
    "html": "text/html", "css": "text/css", "js": "text/javascript", "svg": "image/svg+xml",
  ]
  private static let policy = [
    "default-src 'none'", "script-src 'self'", "style-src 'self'", "img-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'", "form-action 'none'", "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].joined(separator: "; ")

  private let sources: ConsoleSources
  /// Digests are compared, so that the timing reveals nothing about the token.
  private let credential: Bytes
  private let running = Atomic(0)

  init(_ sources: ConsoleSources, token: String) {
    self.sources = sources
    credential = sha256(Bytes("Bearer \(token)".utf8))
  }

  func handle(_ request: HTTPRequest, responder: HTTPResponder) {
    responder.commonHeaders = [
      ("cache-control", "no-store"), ("content-security-policy", ByteString(Self.policy)),
      ("cross-origin-opener-policy", "same-origin"),
      ("cross-origin-resource-policy", "same-origin"),
      ("referrer-policy", "no-referrer"), ("x-content-type-options", "nosniff"),
    ]
    func refuse(_ status: Int, _ message: String) {
      Self.send(ConsoleAPI.failure(status, message), to: responder)
    }
    guard Self.isOwn(request.headers) else {
      return refuse(403, "the Host or Origin is not the console's")
    }
    guard request.method == "GET" else { return refuse(405, "the console is read-only") }
    guard request.path.hasPrefix("/api/") else {
      return Self.serveFile(String(request.path), to: responder)
    }
    guard sha256(Bytes((request.headers.first(named: "authorization") ?? "").utf8)) == credential
    else {
      return refuse(401, "open the URL that the ui command has printed")
    }
    // The server has one event loop, so no other request can start between these lines.
    guard running.load(ordering: .relaxed) < Self.requestsMax else {
      return refuse(429, "too many requests")
    }
    running.add(1, ordering: .relaxed)

    Task {
      let response = await sources.response(
        to: String(request.path), QueryParameters(request.query ?? ""))
      running.subtract(1, ordering: .relaxed)
      responder.execute { Self.send(response, to: responder) }
    }
  }

  /// Rejects other sites, also after DNS rebinding. The port may differ, for SSH tunnels.
  static func isOwn(_ headers: Headers) -> Bool {
    let host = headers.first(named: "host") ?? ""
    return ["127.0.0.1", "localhost"].contains(host.prefix { $0 != ":" })
      && headers.all(named: "origin").allSatisfy { $0 == "http://" + host }
  }

  private static func serveFile(_ path: String, to responder: HTTPResponder) {
    let name = path == "/" ? "index.html" : String(path.dropFirst())
    var count = 0
    guard let start = unsafe keelson_console_file(name, &count),
      let type = contentTypes[String(name.split(separator: ".").last ?? "")]
    else { return send(ConsoleAPI.failure(404, "not found"), to: responder) }
    let body = unsafe Bytes(UnsafeBufferPointer(start: start, count: count))
    responder.respond(
      status: 200, headers: [("content-type", ByteString(type + "; charset=utf-8"))], body: body)
  }

  private static func send(_ response: ConsoleAPI.Response, to responder: HTTPResponder) {
    responder.respond(
      status: response.status, headers: [("content-type", "application/json")],
      body: response.body.json)
  }
}
