internal import KeelsonAPIMachinery
internal import KeelsonEncoding
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonProxy
internal import KeelsonRequests

/// Requests for the API groups of extension API servers.
extension KubernetesCall {
  /// Serves an authorized request whose path is unknown to this server.
  func serveExtension() {
    guard let aggregator = context.aggregator, request.path.hasPrefix("/apis/") else {
      return respondPageNotFound()
    }
    onReaderThread { [self] in
      rejectingErrors { () throws(APIError) in
        let path = attributes.path
        if try relayToExtension(path) { return }
        let served = try aggregator.versions(besides: kinds).first {
          ["/apis/\($0.group)", "/apis/\($0.group)/"].contains(path)
        }
        if let served { serve(APIDocument.group(served.group)) } else { respondPageNotFound() }
      }
    }
  }

  /// Returns false unless an extension serves a decoded path `/apis/GROUP/VERSION…`. May block.
  func relayToExtension(_ path: ByteString) throws(APIError) -> Bool {
    let parts = path.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
      .dropFirst().map { ByteString(decoding: $0) }
    // An extension that normalizes the path would serve something else than was authorized.
    let isNormal = !parts.dropLast().contains("") && !parts.contains(".") && !parts.contains("..")
    guard parts.count >= 3, parts[0] == "apis", isNormal,
      let route = try context.aggregator?.route(
        request, group: parts[1], version: parts[2], besides: kinds)
    else { return false }
    relay(route)
    return true
  }
}
