internal import APIMachinery
internal import Encoding
internal import HTTPTransport
internal import Requests

extension KubernetesCall {
  func serve(_ document: APIDocument) {
    let cache = document.isOpenAPI ? context.openAPI : context.discovery
    onReaderThread {
      cache.get(document, accept: self.header("accept"), self.kinds) { result in
        self.rejectingErrors { () throws(APIError) in try self.respond(result.get()) }
      }
    }
  }

  private func respond(_ document: DocumentCache.Document) {
    let response = document.response
    var headers: Headers = [("etag", response.entityTag), ("vary", "Accept")]
    if response.isKnown(ifNoneMatch: header("if-none-match")) { return send(304, headers) }
    guard let compressed = document.compressed, acceptsGzip else {
      return respond(200, response.body, contentType: response.contentType, headers: headers)
    }
    headers.append(Self.compressionHeaders)
    var all = responseHeaders(contentType: response.contentType)
    all.append(headers)
    send(200, all, compressed)
  }
}
