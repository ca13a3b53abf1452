internal import CKeelsonWebPage
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives

/// The web page at `/` of the client port, which shows the health of the member and its cluster.
///
/// The page has no privileges. It fetches its data like any client: /metrics/recent, and the member list and
/// status through the gateway, with the token of the user who logs in.
enum OverviewPage {
  /// Returns whether a browser requests the page. Other clients get 404.
  static func isWanted(by request: HTTPRequest) -> Bool {
    request.path == "/" && (request.method == "GET" || request.method == "HEAD")
      && request.headers.all(named: "accept").contains { $0.lowercased().contains("text/html") }
  }

  static func respond(_ responder: HTTPResponder) {
    let nonce = (0..<2).map { _ in String(UInt64.random(in: .min ... .max), radix: 36) }.joined()
    responder.respond(
      status: 200, headers: headers(nonce: nonce),
      body: Bytes(parts.joined(separator: nonce).utf8))
  }

  /// The HTML document, split where the CSP nonce must be inserted.
  private static let parts: [String] = {
    var count = 0
    let start = unsafe keelson_page(&count)
    let text = unsafe String(
      decoding: UnsafeBufferPointer(start: start, count: count), as: UTF8.self)
    return text.split(separator: "NONCE").map(String.init)
  }()

  /// Returns the security headers. The page may run only its own script and contact only its own server. It cannot
  /// inject HTML, be framed or submit forms, so a password never ends up in a URL.
  private static func headers(nonce: String) -> Headers {
    let policy = [
      "default-src 'none'", "script-src 'nonce-\(nonce)'", "style-src 'nonce-\(nonce)'",
      "img-src data:", "connect-src 'self'", "base-uri 'none'", "form-action 'none'",
      "frame-ancestors 'none'", "require-trusted-types-for 'script'", "trusted-types 'none'",
    ]
    return [
      ("content-type", "text/html; charset=utf-8"), ("cache-control", "no-store"),
      ("content-security-policy", ByteString(policy.joined(separator: "; "))),
      ("cross-origin-opener-policy", "same-origin"), ("referrer-policy", "no-referrer"),
      ("vary", "accept"), ("x-content-type-options", "nosniff"), ("x-frame-options", "DENY"),
    ]
  }
}
