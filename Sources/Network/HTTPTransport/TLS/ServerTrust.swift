internal import KeelsonCertificates
public import KeelsonPrimitives
internal import NIOCore
package import NIOSSL

/// The CAs with which a client verifies servers. They are loaded once for any number of connections.
public struct ServerTrust: Sendable {
  private let context: NIOSSLContext
  private let isChecked: Bool
  /// Whether the common name is accepted if a certificate has no subject alternative names. NIOSSL's own check of the
  /// host must then be on, because it compares that name.
  private let takesCommonNames: Bool
  /// Verifies in place of BoringSSL if the bundle has intermediate or leaf certificates, which it does not take as trust anchors.
  private let verifier: PeerCertificateVerifier?

  /// Loads CA certificates. Cost: milliseconds, and more for the system's trust store.
  /// - Parameter authorities: PEM certificates, or empty for the system's trust store.
  /// - Parameter identity: the client's certificate chain and key in PEM, if it has one.
  /// - Parameter verifies: if false, any server is accepted.
  public init(
    authorities: Bytes, identity: (chain: Bytes, key: Bytes)? = nil, verifies: Bool = true
  ) throws(TransportError) {
    var subject = "the CA certificates"
    do {
      var configuration = NIOSSL.TLSConfiguration.makeClientConfiguration()
      configuration.applicationProtocols = ["http/1.1"]
      configuration.minimumTLSVersion = .tlsv12
      // NIOSSL would compare the certificate with the socket's peer, which may be a proxy. `handler` checks the host.
      configuration.certificateVerification = verifies ? .noHostnameVerification : .none
      if !authorities.isEmpty {
        configuration.trustRoots = .certificates(try NIOSSLCertificate.fromPEMBytes(authorities))
      }
      if let identity {
        subject = "the client certificate and its key"
        configuration.certificateChain = try NIOSSLCertificate.fromPEMBytes(identity.chain).map {
          .certificate($0)
        }
        configuration.privateKey = .privateKey(
          try NIOSSLPrivateKey(bytes: identity.key, format: .pem))
      }
      context = try NIOSSLContext(configuration: configuration)
      isChecked = verifies
      takesCommonNames = false
      verifier = verifies ? PeerCertificateVerifier(partialChainsOf: authorities) : nil
    } catch BoringSSLError.unknownError where authorities.isEmpty {
      throw .noTrustStore
    } catch {
      throw TransportError(.tls, "\(subject) cannot be read")
    }
  }

  /// Loads the files in `options`, for connections without a proxy.
  /// - Parameter protocols: the ALPN protocols to offer.
  package init(_ options: TLSConfiguration, protocols: [String] = ["http/1.1"])
    throws(TransportError)
  {
    context = try TLSFiles.clientContext(options, protocols: protocols)
    isChecked = options.verification != .none
    // Accept the common name, because manually created server certificates often have no SANs.
    takesCommonNames = true
    let bundle = options.authorityFile.flatMap { try? BinaryFile.contents(of: $0) }
    verifier = isChecked ? bundle.flatMap(PeerCertificateVerifier.init(partialChainsOf:)) : nil
  }

  /// Returns whether both values share one loaded TLS context.
  func isSame(as other: ServerTrust) -> Bool { context === other.context }

  /// Creates the TLS handler for one connection.
  /// - Parameter host: the name or IP address that the server's certificate must have, whatever the socket's peer is.
  package func handler(for host: String) throws -> NIOSSLClientHandler {
    let address = (try? SocketAddress(ipAddress: host, port: 0))?.ipAddress
    // SNI carries only names (RFC 6066, section 3).
    let name = address == nil ? host : nil
    guard isChecked else { return try NIOSSLClientHandler(context: context, serverHostname: name) }

    let isForHost: @Sendable (Bytes) -> Bool = { certificate in
      if let address { return HostNames.include(address: address, in: certificate) }
      return HostNames.include(host, in: certificate)
        || takesCommonNames && !HostNames.hasSANs(in: certificate)
    }

    if let verifier {
      return try NIOSSLClientHandler(context: context, serverHostname: name) { presented, promise in
        let chain = try? verifier.verify(presented.map { try $0.toDERBytes() })
        let isTrusted = chain?.first.map(isForHost)
        promise.succeed(isTrusted == true ? .certificateVerified : .failed)
      }
    }
    return try NIOSSLClientHandler._makeSSLClientHandler(context: context, serverHostname: name) {
      certificate, channel in
      (try? certificate.toDERBytes()).map(isForHost) == true
        ? channel.eventLoop.makeSucceededVoidFuture()
        : channel.eventLoop.makeFailedFuture(TransportError.otherName)
    }
  }
}

extension TransportError {
  /// The server's certificate does not match the expected host name.
  package static let otherName = TransportError(.tls, "the certificate is for another name")

  /// No CA was configured, and the system has no usable trust store.
  static let noTrustStore = TransportError(
    .tls, "cannot load the system's CA certificates: install ca-certificates, or specify a CA")
}
