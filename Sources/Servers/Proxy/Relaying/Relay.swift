package import KeelsonAPIMachinery
package import KeelsonHTTPServer
package import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonRequests

/// The client's side of a proxied request. All members are used on the responder's event loop.
package protocol ProxyClient: Sendable {
  var request: HTTPRequest { get }
  var responder: HTTPResponder { get }
  var user: UserInfo { get }
  /// Whether the request is a watch, a log or a session, which may be silent for long.
  var isLongRunning: Bool { get }

  func begin(status: Int, headers: Headers)
  func write(_ bytes: [UInt8])
  func reject(_ error: APIError)
  /// Checks the user's credentials and permissions again.
  func reauthorize(completion: @escaping @Sendable (APIError?) -> Void)
}

/// Carries one request to its backend, and the response back. After a 101 response it copies bytes
/// both ways, or passes them through a `SessionTranslator`. It reads from one side only while the
/// other takes the data.
///
/// `@unchecked Sendable`: confined to the client's event loop, which also runs the backend's socket.
package final class Relay: @unchecked Sendable {
  private let proxy: ReverseProxy
  private let route: ProxyRoute
  private let client: any ProxyClient
  private let scopes: [ReverseProxy.Scope]
  private let weight: Int
  private var stream: HTTP1Stream?
  /// A kubelet's refusal to send a log, as far as it has arrived.
  private var refusal: (status: Int, pod: ByteString, text: Bytes)?
  /// Set while the response is an HTML page of the `proxy` subresource.
  private var links: LinkRewriter?
  private var translator: SessionTranslator?
  private var silentSeconds = 0.0
  private var isRechecking = false
  private var hasEnded = false
  /// Called once, however the request ends.
  package var onEnd: () -> Void = {}

  private static let refusalBytes = 50_000
  private static let logBatchBytes = 32_768
  private static let logBatchSeconds = 0.001

  /// Returns nil if too many requests are in progress.
  package init?(_ route: ProxyRoute, for client: any ProxyClient, through proxy: ReverseProxy) {
    let service = route.backend.serviceName
    let scopes: [ReverseProxy.Scope] =
      [.all, .user(client.user.name, service: service)] + (service.map { [.service($0)] } ?? [])
    let weight = 1 + client.request.body.count / ProxyLimits.proxiedBodyBytesPerStream
    guard proxy.count(weight, in: scopes) else { return nil }
    (self.proxy, self.route, self.client) = (proxy, route, client)
    (self.scopes, self.weight) = (scopes, weight)
    translator = route.untranslatedSession.flatMap {
      SessionTranslator($0, requestHeaders: client.request.headers)
    }
  }

  deinit { _ = proxy.count(-weight, in: scopes) }

  private var responder: HTTPResponder { client.responder }

  private var isUpgrade: Bool {
    if case .log = route.purpose { false } else { client.request.isUpgrade }
  }

  // MARK: The request

  package func start() {
    if responder.isFinished { return close() }
    let request: HTTP1Request
    do throws(APIError) { request = try backendRequest() } catch { return fail(error) }
    responder.onCancel = { self.close() }
    responder.onWritable = { self.stream?.setReading(true) }
    scheduleCheck()

    Task { [backend = route.backend] in
      do {
        let addresses = try await proxy.resolver.addresses(of: backend.host, port: backend.port)
        let trust = try backend.tls.map { try proxy.credentials.trust(for: $0) }
        responder.execute { self.send(request, to: addresses, trust) }
      } catch let failure as AddressResolver.Failure {
        let isInvalid = failure != .unresolved(backend.host) && route.purpose != .extensionAPI
        let error = isInvalid ? .badRequest(failure.message) : route.unreachable(failure.message)
        responder.execute { self.fail(error) }
      } catch {
        responder.execute { self.fail(self.route.unreachable("\(error)")) }
      }
    }
  }

  private func backendRequest() throws(APIError) -> HTTP1Request {
    let original = client.request
    guard ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"].contains(original.method)
    else {
      throw .methodNotAllowed
    }
    var request = route.backend.request(original.method, route.target)
    if case .log = route.purpose { return request }

    request.headers = original.forwardedHeaders(for: route.purpose, proxy.options.frontProxy)
    if route.purpose == .session {
      guard isUpgrade else { throw .badRequest("Upgrade request required") }
      if let translator {
        request.method = "POST"
        request.headers = translator.kubeletHeaders(from: request.headers)
      }
      // The body is dropped: a kubelet would read options from a form, which admission has not seen.
      return request
    }
    request.body = original.body
    if route.purpose == .extensionAPI {
      request.headers.append(try Headers(identifying: client.user))
      // The Audit-ID links the audit logs of both servers.
      request.headers.append(responder.commonHeaders)
    }
    return request
  }

  private func send(_ request: HTTP1Request, to addresses: [ByteString], _ trust: ServerTrust?) {
    if hasEnded { return }
    let stream = HTTP1Stream(onEvent: handle)
    self.stream = stream
    stream.send(
      request, to: addresses.map(String.init)[...], port: route.backend.port, trusting: trust,
      connectSeconds: proxy.options.connectSeconds, on: responder.loop)
  }

  // MARK: The response

  private func handle(_ event: HTTP1Stream.Event) {
    silentSeconds = 0
    switch event {
    case .head(101, let headers) where translator != nil:
      translate { () throws(APIError) in try translator?.kubeletDidSwitch(headers) }
    case .data(let bytes) where translator != nil:
      translate { () throws(APIError) in try translator?.receive(fromKubelet: bytes) }
    case .end(let error) where translator != nil && (error == nil || responder.hasBegun):
      translate { () throws(APIError) in try translator?.kubeletDidClose() }

    case .head(let status, let headers):
      translator = nil
      do throws(APIError) { try begin(status, headers) } catch { fail(error) }
    case .data(let bytes) where refusal != nil:
      refusal?.text += bytes
      if refusal?.text.count ?? 0 >= Self.refusalBytes { handle(.end(nil)) }
    case .data(let bytes):
      let output = links?.rewrite(bytes) ?? bytes
      if !output.isEmpty { client.write(output) }
      if !responder.isWritable {
        stream?.setReading(false)
      } else if case .log = route.purpose, bytes.count < Self.logBatchBytes {
        awaitMoreLines()
      }
    case .writable: responder.setReading(true)
    case .end(let error?):
      let context = error.code == .connect ? "dial tcp \(route.backend.authority): connect: " : ""
      fail(route.unreachable(context + ByteString(error.message)))
    case .end(nil):
      if let (status, pod, text) = refusal {
        let text = ByteString(decoding: text.prefix(Self.refusalBytes))
        return fail(APIError(kubeletStatus: status, text, pod: pod))
      }
      if let rest = links?.finish(), !rest.isEmpty { client.write(rest) }
      responder.end()
      close()
    }
  }

  /// A kubelet flushes each line. After a short pause, one read and one write carry many.
  private func awaitMoreLines() {
    stream?.setReading(false)
    responder.schedule(afterSeconds: Self.logBatchSeconds) {
      if self.responder.isWritable { self.stream?.setReading(true) }
    }
  }

  private func begin(_ status: Int, _ headers: Headers) throws(APIError) {
    // Clients would follow a redirect of an upgrade with their credentials (CVE-2020-8559).
    guard isUpgrade ? status == 101 || status >= 400 : status >= 200 else {
      throw .badGateway("invalid upgrade response: status code \(status)")
    }
    var location = headers.first(named: "location")
    let isRedirect = (300..<400).contains(status) && location != nil

    switch route.purpose {
    // CVE-2018-1002102 and CVE-2022-3172.
    case .log where isRedirect, .extensionAPI where isRedirect:
      throw .badGateway("the backend attempted to redirect this request, which is not permitted")
    case .log(let pod):
      if status < 300 {
        return client.begin(status: 200, headers: [("content-type", "text/plain")])
      }
      refusal = (status, pod, [])
      return
    case .proxy(let prefix):
      location = location.map { route.url(for: $0, below: prefix) }
      // A part of a page cannot grow, because its range is in the headers.
      if headers.isUnencodedHTML, status != 101, status != 206, let prefix = prefix.asAttributeValue
      {
        links = LinkRewriter { [route] in route.url(for: $0, below: prefix) }
      }
    case .session, .extensionAPI: break
    }

    // Without the backend's 101, the client's bytes would be requests with the member's
    // credentials (CVE-2018-1002105).
    if status == 101 { responder.openTunnel { [weak self] in self?.forward($0) } }
    var fields = headers.endToEnd(keepingUpgrade: status == 101) { $0 == "location" }
    if let location { fields.append("location", location) }
    client.begin(status: status, headers: fields)
  }

  private func forward(_ bytes: Bytes) {
    silentSeconds = 0
    stream?.write(bytes)
    if stream?.isWritable == false { responder.setReading(false) }
  }

  /// Gives the translator its next input, and sends what results from it.
  private func translate(_ step: () throws(APIError) -> Void) {
    do { try step() } catch { return fail(error) }
    guard let output = translator?.takeOutput(), let translator else { return }

    if translator.phase != .opening, !responder.hasBegun {
      responder.openTunnel { [weak self] in self?.translate(fromClient: $0) }
      client.begin(status: 101, headers: translator.responseHeaders)
    }
    if !output.toKubelet.isEmpty { stream?.write(output.toKubelet) }
    if !output.toClient.isEmpty { client.write(output.toClient) }

    switch translator.phase {
    case .opening: break
    case .open:
      if !responder.isWritable { stream?.setReading(false) }
      if stream?.isWritable == false { responder.setReading(false) }
    case .closing:
      stream.take()?.close()
      responder.setReading(true)
    case .closed:
      responder.end()
      close()
    }
  }

  private func translate(fromClient bytes: Bytes) {
    if hasEnded { return }
    silentSeconds = 0
    translate { translator?.receive(fromClient: bytes, isReading: responder.isWritable) }
  }

  // MARK: Ending

  private var silenceLimit: Double {
    // A kubelet sends its head at once. Others may be polled, but not with a large body, whose
    // memory is limited.
    let mayDelayHead =
      switch route.purpose {
      case .log, .session: false
      case .proxy, .extensionAPI: weight == 1
      }
    let idle = proxy.options.idleSeconds
    return client.isLongRunning && (responder.hasBegun || mayDelayHead)
      && translator?.phase != .closing
      ? idle : min(idle, Double(ProxyLimits.backendSilenceSeconds))
  }

  private func scheduleCheck() {
    let interval = min(proxy.options.idleSeconds, Double(ProxyLimits.streamRecheckSeconds))

    responder.schedule(afterSeconds: interval) { [weak self] in
      guard let self, !hasEnded else { return }
      if silentSeconds >= silenceLimit {
        return fail(APIError(504, "Timeout", "\(route.backend.authority) did not respond in time"))
      }
      silentSeconds += interval
      recheck()
      scheduleCheck()
    }
  }

  /// Ends the request if its user has lost the right to it.
  package func recheck() {
    if hasEnded || exchange(&isRechecking, with: true) { return }
    client.reauthorize { error in
      self.isRechecking = false
      // After any other error, such as a full queue, the next check decides.
      if let error, error.code == 401 || error.code == 403 { self.fail(error) }
    }
  }

  /// Responds with an error or, if the response has begun, cuts it off.
  package func fail(_ error: APIError) {
    if hasEnded { return }
    close()
    if responder.hasBegun { responder.abort() } else { client.reject(error) }
  }

  private func close() {
    hasEnded = true
    stream.take()?.close()
    exchange(&onEnd, with: {})()
  }
}
