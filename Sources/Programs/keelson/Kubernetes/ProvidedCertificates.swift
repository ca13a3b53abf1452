internal import KeelsonCertificates
internal import KeelsonPrimitives
internal import Synchronization

/// Adds the operator's serving certificate, client CAs and front-proxy CAs to what the cluster publishes.
///
/// Like the listener, it keeps the last good contents while a file is broken. The listener logs that.
final class ProvidedCertificates: Sendable {
  private struct Contents {
    var clientCAs: Bytes?
    var frontProxyCAs: Bytes = []
    /// The previous serving chain, which other members may still have, and the current one.
    var chains: [Bytes] = []
  }

  private let serving: ServingCertificate?
  private let clientCAFile: String?
  private let frontProxyCAFile: String?
  private let contents = Mutex(Contents())

  init(serving: ServingCertificate?, clientCAFile: String?, frontProxyCAFile: String? = nil) {
    self.frontProxyCAFile = frontProxyCAFile
    (self.serving, self.clientCAFile) = (serving, clientCAFile)
  }

  var files: [String] {
    [serving?.certificateFile, serving?.keyFile, clientCAFile, frontProxyCAFile].compactMap { $0 }
  }

  /// - Throws: if a file has not been readable since the start.
  func add(to bundle: inout CABundle) throws {
    try contents.withLock { contents in
      do {
        contents.clientCAs = try clientCAFile.map(CABundle.certificates)
      } catch { if contents.clientCAs == nil { throw error } }
      do {
        let chain = try serving.map {
          try CABundle.chain(in: $0.certificateFile, keyFile: $0.keyFile)
        }
        if let chain, chain != contents.chains.last {
          contents.chains = contents.chains.suffix(1) + [chain]
        }
      } catch { if contents.chains.isEmpty { throw error } }
      if let read = try? frontProxyCAFile.map(CABundle.certificates) {
        contents.frontProxyCAs = read
      }
      bundle.frontProxyCAs = contents.frontProxyCAs
      bundle.otherClientCAs = contents.clientCAs ?? []
      for chain in contents.chains { bundle.publishAnchor(ofChain: chain) }
    }
  }
}
