internal import KeelsonHTTPTransport
internal import KeelsonPrimitives

/// A parsed endpoint.
struct ServerAddress: Sendable, Hashable {
  /// The endpoint as configured.
  let text: String
  let endpoint: Endpoint
  /// Whether the endpoint's scheme requires TLS. Nil if it has no scheme.
  let isEncrypted: Bool?

  /// Parses `host:port`, `http://host:port`, `https://…`, `unix:path`, `unix:///path` or `unixs:…`.
  init(_ text: String) throws(KeelsonError) {
    self.text = text
    // As in gRPC, the slashes before the path of a socket are optional.
    if let scheme = ["unixs:", "unix:"].first(where: text.hasPrefix) {
      let path = text.dropFirst(scheme.count).trimmingPrefix("//")
      guard !path.isEmpty else { throw Self.malformed(text, "the path is missing") }
      endpoint = .unix(path: String(path))
      isEncrypted = scheme == "unixs:"
      return
    }

    let url = SplitURL(ByteString(text))
    guard [nil, "http", "https"].contains(url.scheme) else {
      throw Self.malformed(text, "the scheme must be http, https, unix or unixs")
    }
    guard url.path.isEmpty || url.path == "/" else {
      throw Self.malformed(text, "a path does not belong there")
    }
    guard url.userInfo == nil else { throw Self.malformed(text, "a user does not belong there") }
    guard url.port != nil, !url.isHostAmbiguous else {
      throw Self.malformed(text, "the port is missing")
    }
    guard let port = url.portNumber else {
      throw Self.malformed(text, "the port must be a number from 1 to 65535")
    }
    endpoint = .tcp(host: url.host.isEmpty ? "127.0.0.1" : String(url.host), port: port)
    isEncrypted = url.scheme.map { $0 == "https" }
  }

  private static func malformed(_ text: String, _ why: String) -> KeelsonError {
    KeelsonError(.invalidConfiguration, "the endpoint \"\(text)\" cannot be used: \(why)")
  }
}
