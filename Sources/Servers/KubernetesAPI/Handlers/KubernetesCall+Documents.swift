internal import KeelsonAPIMachinery
internal import KeelsonEncoding
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesCaches
internal import KeelsonPrimitives
internal import KeelsonProxy
internal import KeelsonRequests

extension KubernetesCall {
  func serve(_ document: APIDocument) {
    let cache = document.isOpenAPI ? context.openAPI : context.discovery
    let accept = header("accept")
    if let extensions = try? extensions(in: document, mayBlock: false),
      let cached = cache.cached(document, accept: accept, kinds, extensions: extensions)
    {
      return respond(cached)
    }
    onReaderThread { [self] in
      rejectingErrors { () throws(APIError) in
        if case .openAPIv3(let path) = document, try relayToExtension("/" + path) { return }
        // An APIService that cannot be decrypted must not break the discovery of all groups.
        let extensions = (try? extensions(in: document, mayBlock: true)) ?? []
        cache.get(document, accept: accept, kinds, extensions: extensions) { result in
          self.rejectingErrors { () throws(APIError) in try self.respond(result.get()) }
        }
      }
    }
  }

  /// Returns the versions of extension API servers that a document lists.
  private func extensions(in document: APIDocument, mayBlock: Bool) throws(APIError)
    -> [ExtensionVersion]
  {
    switch document {
    case .paths, .groups, .group, .openAPIv3Paths:
      try context.aggregator?.versions(besides: kinds, mayBlock: mayBlock) ?? []
    // An extension may serve this document itself.
    case .openAPIv3 where !mayBlock: throw .needsReader
    default: []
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
