internal import APIMachinery
internal import Encoding
internal import HTTPTransport
internal import Member
internal import Primitives
internal import ReplicaCore
internal import Requests

extension KubernetesCall {
  /// Answers from this length on are compressed for clients that take that, as kube-apiserver does.
  static let compressedBytes = 131_072
  /// The same for those that take longer to be compressed than others should wait.
  private static let longCompressedBytes = 4 * 1024 * 1024

  /// A header of the request; empty if there is none.
  func header(_ name: String) -> String { request.headers.first(named: name) ?? "" }

  /// Chooses the form of an answer about objects of a kind.
  func chooseForm(
    for target: ResponseFormat.Target, isCustom: Bool = false
  ) throws(APIError) {
    if target == .object, !isCustom, request.query == nil, let known = fields.objectForm {
      form = known
      return
    }
    form = try ResponseFormat(
      accept: fields.accept, query, userAgent: target == .watch ? "" : fields.userAgent,
      for: target, isCustom: isCustom)
  }

  /// Whether the client takes answers that are compressed.
  var acceptsGzip: Bool {
    header("accept-encoding").split(separator: ",").contains { part in
      part.utf8.filter { $0 != UInt8(ascii: " ") }.elementsEqual("gzip".utf8)
    }
  }

  /// Answers with a whole body. Any thread.
  func respond(
    _ status: Int, _ body: Bytes, contentType: String? = nil, headers: Headers = [],
    warnings: [String] = []
  ) {
    var all = responseHeaders(contentType: contentType, warnings: warnings)
    all.append(headers)
    if body.count >= Self.compressedBytes, acceptsGzip {
      let plain = all
      let isTaken = context.readers.run(in: .bulk, isLong: body.count >= Self.longCompressedBytes) {
        var fields = plain
        fields.append(Self.compressionHeaders)
        self.send(status, fields, GzipStream().compress(body, isLast: true))
      }
      if isTaken { return }
    }
    send(status, all, body)
  }

  /// Answers with an object that lies in somebody else's memory. On the event loop only.
  func respond(lending body: Span<UInt8>) {
    assertOnLoop()
    if body.count >= Self.compressedBytes {
      return unsafe body.withUnsafeBufferPointer { unsafe respond(200, Bytes($0)) }
    }
    noteAnswer(200)
    responder.respond(status: 200, headers: responseHeaders(), lending: body)
  }

  /// Responds as kube-apiserver does to a path that no handler serves.
  func respondPageNotFound() {
    respond(404, Bytes("404 page not found\n".utf8), contentType: "text/plain; charset=utf-8")
  }

  /// What says that a body is compressed.
  static let compressionHeaders: Headers = [
    ("content-encoding", "gzip"), ("vary", "Accept-Encoding"),
  ]

  /// The header fields that every answer has.
  func responseHeaders(contentType: String? = nil, warnings: [String] = []) -> Headers {
    let type = contentType ?? form.contentType
    var headers = type == ObjectEncoding.json.mediaType ? Self.jsonHeaders : Self.headers(type)
    if deprecation == nil, warnings.isEmpty { return headers }
    let all = (deprecation.map { [$0] } ?? []) + warnings
    for warning in ShownWarnings.texts(of: all) {
      headers.append("warning", "299 - \(Self.quoted(warning))")
    }
    return headers
  }

  private static func headers(_ contentType: String) -> Headers {
    [("content-type", contentType), ("cache-control", "no-cache, private")]
  }

  /// Those of most answers.
  private static let jsonHeaders = headers(ObjectEncoding.json.mediaType)

  /// Answers with a body as it is. Any thread.
  func send(_ status: Int, _ headers: Headers, _ body: Bytes = []) {
    noteAnswer(status)
    responder.perform {
      self.responder.respond(status: status, headers: headers, body: body)
    }
  }

  /// Refuses the request. Any thread.
  func refuse(_ error: APIError) {
    audit?.refuse(error)
    var headers: Headers = []
    if let seconds = error.details?.retryAfterSeconds, seconds > 0 {
      headers.append("retry-after", "\(seconds)")
    }
    // Refusals come in the client's form too, even if it never was asked for.
    if !hasForm { try? chooseForm(for: .object) }
    var form = form
    form.shape = .whole
    respond(
      error.code, error.answer(form, next: error.code == 410 ? restart : nil),
      contentType: form.encoding.mediaType, headers: headers, warnings: error.warnings)
  }

  /// A text as RFC 9110 wants it in quotes, without what could end a header's line.
  private static func quoted(_ text: String) -> String {
    var quoted = "\""
    for scalar in text.unicodeScalars {
      if scalar == "\"" || scalar == "\\" { quoted += "\\" }
      quoted.unicodeScalars.append(scalar.value < 32 || scalar.value == 127 ? " " : scalar)
    }
    return quoted + "\""
  }
}

extension APIError {
  /// Something cannot be done now, but perhaps later.
  static func unavailable(_ message: String) -> APIError {
    APIError(503, "ServiceUnavailable", message)
  }

  /// The server answers nothing more that takes long. Who tries again in a second reaches another member, or nobody, and
  /// then goes on where he was; a plain refusal would have watches begin anew.
  static let stopping = passing(503, "ServiceUnavailable", "the server stops")

  /// More is asked for than can be done at once.
  static let tooManyRequests = passing(
    429, "TooManyRequests", "the server has received too many requests; try again later")

  /// Nothing was done, and clients try again by themselves.
  private static func passing(_ code: Int, _ reason: String, _ message: String) -> APIError {
    var details = Details()
    details.retryAfterSeconds = 1
    return APIError(code, reason, message, details)
  }

  /// The webhooks of a request have taken all the time that it has.
  static let webhooksTooSlow = APIError(
    504, "Timeout",
    "Timeout: request did not complete within requested timeout - context deadline exceeded",
    Details())

  /// The store is full. As with a kube-apiserver, the code is 500 and the message starts with etcd's.
  static func storeFull(_ member: Member) -> APIError {
    let cause =
      member.status.errors.first
      ?? "the request does not fit into the store's quota of \(member.configuration.quotaBytes) bytes: "
      + member.configuration.fullStoreRemedy
    return storeFull(cause)
  }

  private static func storeFull(_ cause: String) -> APIError {
    APIError(500, "InternalError", "etcdserver: mvcc: database space exceeded: \(cause)")
  }

  /// Why the store took no write.
  init(_ error: ProposalError) {
    switch error {
    case .requestTooLarge: self = .tooLarge(bytesMax: ProtocolLimits.requestBytes)
    case .tooManyRequests: self = .tooManyRequests
    case .stopped: self = .stopping
    case .timeout, .leaderChanged, .connectionLost:
      self = APIError(
        504, "Timeout",
        "the store did not answer in time (\(error)): the request may have been carried out",
        Details())
    case .noSpace: self = .storeFull("delete data, or raise --quota-backend-bytes")
    case .store(let error): self = .unavailable("the store refused it: \(error)")
    default: self = .unavailable("the store cannot take it now: \(error)")
    }
  }
}
