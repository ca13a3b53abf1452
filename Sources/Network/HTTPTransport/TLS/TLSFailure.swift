internal import KeelsonCertificates
internal import KeelsonPrimitives
internal import NIOCore
internal import NIOSSL

/// Translates BoringSSL's errors, which cite its source lines, into actionable messages.
package enum TLSFailure {
  /// The TLS alerts with which a peer rejects a certificate (RFC 8446, section 6.2).
  private enum Alert: String, CaseIterable {
    case ended = "ALERT_CERTIFICATE_EXPIRED"
    case foreign = "ALERT_UNKNOWN_CA"
    case revoked = "ALERT_CERTIFICATE_REVOKED"
    case missing = "CERTIFICATE_REQUIRED"
    case bad = "ALERT_BAD_CERTIFICATE"
    case unknown = "ALERT_CERTIFICATE_UNKNOWN"
    case unfit = "ALERT_UNSUPPORTED_CERTIFICATE"
    case denied = "ALERT_ACCESS_DENIED"
  }

  /// Messages for other BoringSSL and NIOSSL errors.
  private static let others: [(mark: String, reason: String)] = [
    ("WRONG_VERSION_NUMBER", "it does not speak TLS there"),
    ("uncleanShutdown", "it closed the connection"),
    ("EOF during handshake", "it ended the TLS handshake: does it speak TLS there?"),
  ]

  /// Describes a client's TLS error, as a phrase that follows the server's address. Returns nil for other errors.
  static func ofClient(
    _ error: any Error, _ options: TLSConfiguration?, at host: String?,
    _ context: ChannelHandlerContext
  ) -> String? {
    guard let options, isOfTLS(error) else { return nil }
    let text = "\(error)"
    if error is NIOSSLExtraError || text.contains("CERTIFICATE_VERIFY_FAILED") {
      let handler = try? context.pipeline.syncOperations.handler(type: NIOSSLClientHandler.self)
      let shown = handler?.peerCertificate.flatMap { try? $0.toDERBytes() }
      guard let shown else { return "its certificate is not trusted" }
      let reason = CertificateDetails.refusal(
        ofServer: shown, host: host, authorityFile: options.authorityFile)
      return "its certificate \(reason)"
    }
    if let alert = Alert.allCases.first(where: { text.contains($0.rawValue) }) {
      guard let file = options.certificateFile, alert != .missing else {
        return "the server wants a client certificate"
      }
      return "it refuses the certificate \(file)" + why(alert, file)
    }
    return others.first { text.contains($0.mark) }?.reason ?? "TLS failed: \(words(of: text))"
  }

  /// Describes why a client has rejected the server's certificate. Returns nil for other handshake errors.
  package static func ofServer(_ error: any Error, _ options: TLSConfiguration) -> String? {
    guard isOfTLS(error), let file = options.certificateFile else { return nil }
    let text = "\(error)"
    guard let alert = Alert.allCases.first(where: { text.contains($0.rawValue) }) else {
      return nil
    }
    return "the client refuses the certificate \(file)" + why(alert, file)
  }

  /// Explains an alert with details of the local certificate.
  private static func why(_ alert: Alert, _ file: String) -> String {
    guard let own = try? CertificateDetails.file(file).first else { return "" }
    if let lapse = own.lapse { return ", which \(lapse)" }
    switch alert {
    case .foreign: return ": it does not know \"\(own.issuer)\", who signed it"
    case .revoked: return ", which is revoked"
    default:
      return " of \(own.subject), which \"\(own.issuer)\" signed and which lasts until"
        + " \(CertificateDetails.formatted(own.end)); the other end's log may say why"
    }
  }

  private static func isOfTLS(_ error: any Error) -> Bool {
    error is NIOSSLError || error is BoringSSLError || error is NIOSSLExtraError
  }

  /// Messages for errors in loading TLS files.
  private static let filesReasons: [(mark: String, reason: String)] = [
    ("failedToLoadCertificate", "there is no certificate where one is expected"),
    ("failedToLoadPrivateKey", "there is no private key where one is expected"),
    ("KEY_VALUES_MISMATCH", "the private key is not that of the certificate"),
  ]

  /// Describes an error without BoringSSL's source locations.
  static func words(of error: any Error) -> String {
    let text = "\(error)"
    if !isOfTLS(error) { return text }
    return filesReasons.first { text.contains($0.mark) }?.reason ?? words(of: text)
  }

  /// Extracts BoringSSL's reason code, turning `NO_SHARED_CIPHER` into `no shared cipher`.
  static func words(of text: String) -> String {
    let mark = "OPENSSL_internal:"
    guard let start = text.firstRange(of: mark)?.upperBound else {
      return String(text.prefix { $0 != "/" })
    }
    return text[start...].prefix { $0.isLetter || $0.isNumber || $0 == "_" }
      .replacing("_", with: " ").lowercased()
  }
}
