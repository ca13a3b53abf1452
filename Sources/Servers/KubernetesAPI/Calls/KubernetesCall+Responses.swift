internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRequests

extension KubernetesCall {
  /// The response size in bytes from which compression is scheduled as slow work, apart from short reads.
  private static let longCompressedBytes = 4 * 1024 * 1024
  /// How often a request is restarted because its CRD keeps changing.
  private static let rerunsMax = 8

  /// Returns the value of a request header, or an empty string.
  func header(_ name: ByteString) -> ByteString { request.headers.first(named: name) ?? "" }

  var acceptsGzip: Bool {
    header("accept-encoding").split(separator: ",").contains { part in
      part.utf8.filter { $0 != UInt8(ascii: " ") }.elementsEqual("gzip".utf8)
    }
  }

  /// Sends a complete response, compressed if it is large. Callable from any thread.
  /// - Parameter isInListQueue: whether this is a reader thread for lists, which can compress the body itself.
  func respond(
    _ status: Int, _ body: Bytes, contentType: ByteString? = nil, encoding: ObjectEncoding? = nil,
    headers: Headers = [], warnings: [ByteString] = [], isInListQueue: Bool = false
  ) {
    var all = responseHeaders(contentType: contentType, warnings: warnings)
    all.append(headers)
    audit?.note(response: body, in: encoding ?? form.encoding)
    if body.count >= SizeThreshold.compression, acceptsGzip {
      let plain = all
      let compress: @Sendable () -> Void = {
        if self.responder.isCancelled { return self.send(status, plain) }
        var fields = plain
        fields.append(Self.compressionHeaders)
        self.send(status, fields, GzipStream().compress(body, isLast: true))
      }
      let isLong = body.count >= Self.longCompressedBytes
      if isInListQueue, !isLong { return compress() }
      if submit(in: .bulk, isLong: isLong, compress) { return }
    }
    send(status, all, body)
  }

  /// Starts a streamed response.
  func begin(_ headers: Headers) {
    assertOnLoop()
    audit?.note(response: nil, in: form.encoding)
    var headers = headers
    let upgradeHeaders = results.upgradeHeaders
    if let upgradeHeaders { headers.append(upgradeHeaders) }
    finish(self, EncodedResponse(status: upgradeHeaders == nil ? 200 : 101, headers: headers))
  }

  /// Responds as kube-apiserver does to a path that no handler serves.
  func respondPageNotFound() {
    respond(404, Bytes("404 page not found\n".utf8), contentType: "text/plain; charset=utf-8")
  }

  static let compressionHeaders: Headers = [
    ("content-encoding", "gzip"), ("vary", "Accept-Encoding"),
  ]

  /// Returns the headers that every response has, and the `Warning` headers.
  func responseHeaders(contentType: ByteString? = nil, warnings: [ByteString] = []) -> Headers {
    let type = contentType ?? form.contentType
    var headers = type == ObjectEncoding.json.mediaType ? Self.jsonHeaders : Self.headers(type)
    let deprecation = target?.deprecation
    let isFiltered = authorization.visibility?.isFiltered == true
    if deprecation == nil, warnings.isEmpty, self.warnings.isEmpty, !isFiltered { return headers }
    let all =
      (deprecation.map { [$0] } ?? []) + self.warnings + warnings
      + (isFiltered ? [Visibility.warning] : [])
    for warning in WarningHeaders.texts(of: all) {
      headers.append("warning", "299 - \(Self.quoted(warning))")
    }
    return headers
  }

  private static func headers(_ contentType: ByteString) -> Headers {
    [("content-type", contentType), ("cache-control", "no-cache, private")]
  }

  /// The headers of a JSON response, prebuilt because most responses are JSON.
  private static let jsonHeaders = headers(ObjectEncoding.json.mediaType)

  /// Sends a response without adding headers or compression. Callable from any thread.
  func send(_ status: Int, _ headers: Headers, _ body: Bytes = []) {
    finish(self, EncodedResponse(status: status, headers: headers, body: body))
  }

  /// Responds with an error `Status`, or restarts a request that used an outdated CRD. Callable from any thread.
  func reject(_ error: APIError) {
    if error == .crdChanged, rerunCount < Self.rerunsMax { return responder.execute(rerun) }
    if webhookAuthorizer?.mayHaveCaused(error) == true, restartsAfterWebhook() { return }
    // The queues of a member that stops accept nothing, although they are not full.
    if error == .tooManyRequests, context.streams.isClosed { return reject(.stopping) }
    context.reads.noteIfUndecodable(error)
    audit?.reject(error)
    var headers: Headers = []
    if let seconds = error.details?.retryAfterSeconds, seconds > 0 {
      headers.append("retry-after", "\(seconds)")
    }
    let form = errorFormat
    respond(
      error.code, error.responseBody(form, next: error.code == 410 ? continueToken : nil),
      contentType: form.encoding.mediaType, encoding: form.encoding, headers: headers,
      warnings: error.warnings)
  }

  /// The continue token for a 410 response, with which a list resumes at the newest revision.
  private var continueToken: ContinueToken? {
    guard target?.subject.verb == .list, let token = query["continue"], !token.isEmpty else {
      return nil
    }
    return (try? ContinueToken(token))?.atLatestRevision
  }

  /// Returns a quoted-string (RFC 9110), with control characters replaced so that they cannot end the header line.
  private static func quoted(_ text: ByteString) -> ByteString {
    var quoted = "\""
    for scalar in text {
      if scalar == "\"" || scalar == "\\" { quoted += "\\" }
      quoted.append(scalar.value < 32 || scalar.value == 127 ? " " : scalar)
    }
    return quoted + "\""
  }
}
