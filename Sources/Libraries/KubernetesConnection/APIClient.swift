package import KeelsonDocuments
package import KeelsonHTTPTransport
internal import KeelsonLinuxEnvironment
package import KeelsonPrimitives
internal import KeelsonURLs

/// A client of the Kubernetes API, in JSON.
package actor APIClient {
  /// The namespace of the kubeconfig's context, if it has one.
  package nonisolated let namespace: String?

  /// The server's host and port.
  package nonisolated var server: String { access.server.authority }
  package nonisolated var clusterName: String { access.clusterName ?? server }
  package nonisolated var origin: KubernetesAccess.Origin { access.origin }

  package nonisolated let access: KubernetesAccess
  private let timeoutSeconds: Double
  /// A write is not repeated, so connections expire before a server or proxy would close them.
  private let connections = HTTP1ConnectionPool(countMax: ConnectionSlots.count, idleSeconds: 2)
  private let slots = ConnectionSlots()
  private var login: (authorization: String?, trust: ServerTrust?)?
  /// It is cleared by its first call, so that a command with several requests explains one wait.
  private var onThrottled: (@Sendable (ByteString) -> Void)?

  private static let responseBytesMax = 256 << 20
  /// The first attempt, and ten more after a `Retry-After`.
  private static let attemptsMax = 11
  /// The limit for the sum of the pauses in `sendWaitingForCapacity`.
  package static let throttledSecondsMax = 100

  /// - Parameter onThrottled: receives the server's reason when `sendWaitingForCapacity` first waits.
  package init(
    _ access: KubernetesAccess, timeoutSeconds: Double = 300,
    onThrottled: (@Sendable (ByteString) -> Void)? = nil
  ) {
    self.onThrottled = onThrottled
    self.access = access
    self.timeoutSeconds = timeoutSeconds
    namespace = access.namespace
  }

  /// Sends a request, and returns any response. An error that is not JSON becomes a `message`.
  /// - Parameter path: percent-encoded, unlike `query`.
  package func send(
    _ method: String, _ path: String, query: [(String, String)] = [], contentType: String? = nil,
    body: Bytes = [], timeout: Duration? = nil
  ) async throws(ConnectionError) -> (status: Int, body: Value) {
    try Self.checkSize(of: body)
    let request = request(method, path, query, contentType, body)
    return try decoded(await exchangeWithRetries(request, timeout), path)
  }

  /// Like `send`, but outlasts longer throttling. Each attempt has the full timeout.
  package func sendWaitingForCapacity(
    _ method: String, _ path: String, query: [(String, String)], contentType: String?, body: Bytes
  ) async throws(ConnectionError) -> (status: Int, body: Value) {
    try Self.checkSize(of: body)
    let request = request(method, path, query, contentType, body)
    var waitedSeconds = 0
    while true {
      let response = try await exchangeWithRetries(request, nil, attempts: 1)
      let result = try decoded(response, path)

      // A proxy may send 429 without `Retry-After`.
      let requested = Self.retryAfterSeconds(of: response, to: request)
      guard requested != nil || result.status == 429 else { return result }

      let seconds = max(1, requested ?? 1)
      waitedSeconds += seconds
      guard waitedSeconds <= Self.throttledSecondsMax else { return result }
      onThrottled?(result.body.string("message", or: "too many requests"))
      onThrottled = nil
      try? await Task.sleep(for: .seconds(seconds))
    }
  }

  /// Returns the pause that the server asks for; nil if the request must not be repeated.
  private static func retryAfterSeconds(of response: HTTPResponse, to request: HTTP1Request) -> Int?
  {
    // After another server error, such as a timeout, a write may have been applied.
    let wasRejected = response.status == 429 || response.status == 503
    guard wasRejected || (response.status >= 500 && request.method == "GET") else { return nil }
    return UInt32(response.headers.first(named: "retry-after") ?? "").map { Int($0) }
  }

  private static func checkSize(of body: Bytes) throws(ConnectionError) {
    guard body.count <= BatchLimits.applyBodyBytes else {
      throw ConnectionError(
        .other, "the request has \(body.count) bytes; the limit is \(BatchLimits.applyBodyBytes)")
    }
  }

  /// Sends a GET, and returns any response with its `Warning` headers.
  package func get(_ path: String, query: [(String, String)])
    async throws(ConnectionError) -> (status: Int, body: Value, warnings: [ByteString])
  {
    let response = try await exchangeWithRetries(request("GET", path, query), nil)
    let body = try decoded(response, path).body
    return (response.status, body, response.headers.all(named: "warning"))
  }

  /// Sends a GET whose body goes to `body` as it arrives, unless the status is not 200.
  package func stream(_ path: String, query: [(String, String)], to body: HTTP1ResponseBody)
    async throws(ConnectionError) -> (status: Int, body: Value)
  {
    defer { body.close() }
    var request = request("GET", path, query)
    request.responseBody = body
    let response = try await exchangeWithRetries(request, nil)
    return response.status == 200 ? (200, .null) : try decoded(response, path)
  }

  private func request(
    _ method: String, _ path: String, _ query: [(String, String)], _ contentType: String? = nil,
    _ body: Bytes = []
  ) -> HTTP1Request {
    let parameters = query.map { "\($0.0)=\(percentEncoded($0.1))" }.joined(separator: "&")
    var request = HTTP1Request(method, access.server.path + path)
    if !parameters.isEmpty { request.path += "?" + parameters }
    request.host = access.server.authority
    request.serverName = access.serverName
    request.proxy = access.proxy
    request.headers = access.impersonation
    request.headers.append("accept", "application/json")
    if !body.isEmpty {
      request.headers.append("content-type", ByteString(contentType ?? "application/json"))
    }
    request.body = body
    return request
  }

  private func decoded(_ response: HTTPResponse, _ path: String) throws(ConnectionError) -> (
    status: Int, body: Value
  ) {
    if (300..<400).contains(response.status), let target = response.headers.first(named: "location")
    {
      let message: ByteString =
        "the server redirects to \(GoText.quoted(target)), and redirects are not followed"
      return (response.status, Value.emptyObject.with("message", .string(message)))
    }
    if let value = try? Value(json: response.body) { return (response.status, value) }
    guard response.status >= 300 else {
      throw ConnectionError(
        .other, "\(access.server.authority): the response for \(path) is not JSON")
    }
    let text = String(decoding: response.body.prefix(200).prefix { $0 >= 0x20 }, as: UTF8.self)
    return (response.status, Value.emptyObject.with("message", .string(ByteString(text))))
  }

  /// Repeats a write only if the server has rejected it without executing it.
  private func exchangeWithRetries(
    _ request: HTTP1Request, _ timeout: Duration?, attempts: Int = APIClient.attemptsMax
  ) async throws(ConnectionError) -> HTTPResponse {
    // A credential plugin may wait for its user, which must not count.
    let mayHaveExpired = login != nil && access.plugin != nil
    _ = try logIn()
    let deadline =
      ContinuousClock.now + min(timeout ?? .seconds(timeoutSeconds), .seconds(Int32.max))
    var response = try await exchange(request, until: deadline)
    if response.status == 401, mayHaveExpired {
      login = nil
      response = try await exchange(request, until: deadline)
    }
    for _ in 1..<attempts {
      guard let seconds = Self.retryAfterSeconds(of: response, to: request) else { break }
      guard .now + .seconds(seconds) < deadline else { break }
      try? await Task.sleep(for: .seconds(seconds))
      response = try await exchange(request, until: deadline)
    }
    return response
  }

  private func exchange(_ request: HTTP1Request, until deadline: ContinuousClock.Instant)
    async throws(ConnectionError) -> HTTPResponse
  {
    if Task.isCancelled { throw ConnectionError(.other, "the request was cancelled") }
    var (authorization, trust) = try logIn()
    if let file = access.tokenFile {
      authorization = try KubernetesAccess.authorization(fromFile: file)
    }
    // A password in the server's URL is for a proxy in front of it, and must not hide a token.
    if authorization == nil, let login = access.server.userInfo {
      let pair = login.contains(":") ? login : login + ":"
      authorization = "Basic " + Base64.encoded(Bytes(pair.utf8))
    }

    var request = request
    if let authorization { request.headers.append("authorization", ByteString(authorization)) }
    request.isRepeatable = request.method == "GET"
    let pool = request.responseBody == nil ? connections : nil
    // A watch has a connection of its own.
    if pool != nil, await !slots.take(until: deadline) {
      throw ConnectionError(.connection, "\(server): timed out or cancelled before it was sent")
    }
    // Unlike a continuation, a stream stops waiting when the task is cancelled.
    let (results, sink) = AsyncStream<Result<HTTPResponse, TransportError>>.makeStream()
    request.send(
      to: access.server.endpoint, trusting: trust,
      seconds: max(0.001, (deadline - .now) / .seconds(1)),
      limit: Self.responseBytesMax, over: pool
    ) { [slots] in
      if pool != nil { slots.release() }
      sink.yield($0)
    }
    var result = Result<HTTPResponse, TransportError>.failure(TransportError(.closed, "cancelled"))
    for await first in results {
      result = first
      break
    }
    do throws(TransportError) { return try result.get() } catch {
      let isUncertain = request.method != "GET" && (error.code == .timeout || error.code == .closed)
      let outcome = isUncertain ? "; the request may have been applied" : ""
      throw ConnectionError(
        .connection, "\(access.server.authority): \(error)\(outcome)",
        cause: error == .otherName ? .certificateForOtherName : nil)
    }
  }

  private func logIn() throws(ConnectionError) -> (authorization: String?, trust: ServerTrust?) {
    if let login { return login }
    guard access.server.isSecure else { return (nil, nil) }
    var credentials = access.credentials
    if let plugin = access.plugin { credentials = try plugin.run() }
    var authorities = access.authorities
    if authorities.isEmpty, access.verifiesServer {
      authorities = try SystemAuthorities.selected(by: Subprocess.environment)
    }

    do throws(TransportError) {
      let trust = try ServerTrust(
        authorities: authorities, identity: credentials.identity,
        verifies: access.verifiesServer)
      login = (credentials.authorization, trust)
      return (credentials.authorization, trust)
    } catch { throw ConnectionError(.other, "\(error)") }
  }
}
