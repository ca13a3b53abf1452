internal import APIMachinery
internal import Encoding
internal import HTTPTransport
internal import Requests

extension KubernetesCall {
  /// Answers with a document about the API itself.
  func answer(_ document: APIDocument) {
    let cache = document.isOpenAPI ? context.openAPI : context.discovery
    onReaderThread {
      cache.answer(document, accept: self.header("accept"), self.kinds) { result in
        self.answering { () throws(APIError) in try self.respond(result.get()) }
      }
    }
  }

  private func respond(_ document: DocumentCache.Document) {
    let answer = document.answer
    var headers: Headers = [("etag", answer.entityTag), ("vary", "Accept")]
    if answer.isKnown(ifNoneMatch: header("if-none-match")) { return send(304, headers) }
    guard let compressed = document.compressed, acceptsGzip else {
      return respond(200, answer.body, contentType: answer.contentType, headers: headers)
    }
    headers.append(Self.compressionHeaders)
    var all = responseHeaders(contentType: answer.contentType)
    all.append(headers)
    send(200, all, compressed)
  }
}
