internal import APIMachinery
internal import Encoding
internal import HTTPTransport
internal import KubernetesCaches
internal import Primitives
internal import Proxy
internal import Requests

extension KubernetesCall {
  func serve(_ document: APIDocument) {
    let cache = document.isOpenAPI ? context.openAPI : context.discovery
    onReaderThread { [self] in
      rejectingErrors { () throws(APIError) in
        var extensions: [ExtensionVersion] = []
        switch document {
        case .openAPIv3(let path): if try relayToExtension("/" + path) { return }
        case .paths, .groups, .group, .openAPIv3Paths:
          // An APIService that cannot be decrypted must not break the discovery of all groups.
          extensions = (try? context.aggregator?.versions(besides: kinds)) ?? []
        default: break
        }
        cache.get(document, accept: header("accept"), kinds, extensions: extensions) { result in
          self.rejectingErrors { () throws(APIError) in try self.respond(result.get()) }
        }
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
