internal import APIMachinery
internal import Encoding
internal import HTTPTransport
internal import Member
internal import Primitives
internal import ReplicaCore
internal import Requests

extension KubernetesCall {
  /// From this size, compression counts as a long read.
  private static let longCompressedBytes = 4 * 1024 * 1024

  /// A header of the request; empty if there is none.
  func header(_ name: String) -> String { request.headers.first(named: name) ?? "" }

  /// Chooses the form of an answer about objects of a kind.
  func negotiateFormat(
    for target: ResponseFormat.Target, isCustom: Bool = false
  ) throws(APIError) {
    if target == .object, !isCustom, request.query == nil, let cached = fields.objectFormat {
      form = cached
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
    if body.count >= SizeThreshold.compression, acceptsGzip {
      let plain = all
      let isAccepted = context.readers.run(
        in: .bulk, isLong: body.count >= Self.longCompressedBytes
      ) {
        var fields = plain
        fields.append(Self.compressionHeaders)
        self.send(status, fields, GzipStream().compress(body, isLast: true))
      }
      if isAccepted { return }
    }
    send(status, all, body)
  }

  /// Answers with an object that lies in somebody else's memory. On the event loop only.
  func respond(lending body: Span<UInt8>) {
    assertOnLoop()
    if body.count >= SizeThreshold.compression {
      return unsafe body.withUnsafeBufferPointer { unsafe respond(200, Bytes($0)) }
    }
    recordResponse(200)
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
    for warning in WarningHeaders.texts(of: all) {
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
    recordResponse(status)
    responder.perform {
      self.responder.respond(status: status, headers: headers, body: body)
    }
  }

  /// Refuses the request. Any thread.
  func reject(_ error: APIError) {
    audit?.reject(error)
    var headers: Headers = []
    if let seconds = error.details?.retryAfterSeconds, seconds > 0 {
      headers.append("retry-after", "\(seconds)")
    }
    // Refusals come in the client's form too, even if it never was asked for.
    if !hasFormat { try? negotiateFormat(for: .object) }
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
