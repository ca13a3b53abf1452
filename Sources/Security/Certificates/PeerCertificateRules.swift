internal import CKeelsonOpenSSL
public import KeelsonPrimitives

/// The requirements for a TLS peer's certificate: signed by a trusted CA, not revoked, and with an allowed name.
public struct PeerCertificateRules: Sendable, Hashable {
  public enum Role: Sendable, Hashable {
    case client
    case server
  }

  /// The CA bundle, PEM.
  public var authorityFile: String
  /// An optional file of CRLs, PEM or DER. If set, every CA in a chain needs an unexpired CRL, so verification fails
  /// closed.
  public var crlFile: String?
  /// The allowed common names; empty allows any.
  public var commonNames: [String]
  /// Host names or IP addresses, one of which must be among the SANs; empty allows any.
  public var hostNames: [String]
  /// The extended key usage to require.
  public var role: Role

  public init(
    authorityFile: String, crlFile: String? = nil, commonNames: [String] = [],
    hostNames: [String] = [], role: Role = .client
  ) {
    self.authorityFile = authorityFile
    self.crlFile = crlFile
    self.commonNames = commonNames
    self.hostNames = hostNames
    self.role = role
  }
}

/// Verifies peer certificates against rules whose files are loaded once.
///
/// `@unchecked`: libcrypto's `X509_STORE` is read-only once it is loaded, and is reference-counted thread-safely.
@safe
public final class PeerCertificateVerifier: @unchecked Sendable {
  private let rules: PeerCertificateRules
  private let store: OpaquePointer
  private let other: PeerCertificateVerifier?

  /// Loads the files.
  /// - Parameter other: a fallback verifier for certificates that none of these CAs signed. Without one, they are
  ///   rejected.
  public init(
    _ rules: PeerCertificateRules, or other: PeerCertificateVerifier? = nil
  ) throws(CertificateError) {
    self.rules = rules
    self.other = other
    guard let store = unsafe X509_STORE_new() else { throw CertificateError("no memory") }
    unsafe self.store = store
    guard unsafe X509_STORE_load_file(store, rules.authorityFile) == 1 else {
      throw CertificateError(
        "\(rules.authorityFile) holds no CA certificates: \(LibraryError.last)")
    }
    if let file = rules.crlFile {
      try loadLists(file)
    } else {
      unsafe X509_STORE_set_flags(store, Self.partialChain)
    }
  }

  /// Creates a verifier of servers for a PEM bundle. Returns nil if the bundle has only self-issued certificates.
  package init?(partialChainsOf bundle: Bytes) {
    let anchors = Certificate.all(pem: bundle)
    guard anchors.contains(where: { !$0.hasIssued($0) }), let store = unsafe X509_STORE_new() else {
      return nil
    }
    (rules, other) = (PeerCertificateRules(authorityFile: "", role: .server), nil)
    unsafe self.store = store
    for anchor in anchors { unsafe X509_STORE_add_cert(store, anchor.pointer) }
    unsafe X509_STORE_set_flags(store, Self.partialChain)
  }

  /// Makes every certificate in the bundle a trust anchor, as in Go, and not only the roots.
  private static let partialChain = UInt(X509_V_FLAG_PARTIAL_CHAIN)

  deinit { unsafe X509_STORE_free(store) }

  private func loadLists(_ file: String) throws(CertificateError) {
    let lookup = unsafe X509_STORE_add_lookup(store, X509_LOOKUP_file())
    if unsafe X509_load_crl_file(lookup, file, X509_FILETYPE_PEM) <= 0 {
      ERR_clear_error()
      try loadBinaryLists(file)
    }
    let flags = UInt(X509_V_FLAG_CRL_CHECK | X509_V_FLAG_CRL_CHECK_ALL)
    unsafe X509_STORE_set_flags(store, flags)
  }

  /// Loads one or more concatenated DER CRLs.
  private func loadBinaryLists(_ file: String) throws(CertificateError) {
    var rest = try BinaryFile.contents(of: file)[...]
    repeat {
      let (list, count) = unsafe rest.withUnsafeBytes { bytes in
        let start = unsafe bytes.baseAddress?.assumingMemoryBound(to: UInt8.self)
        var end = unsafe start
        let list = unsafe d2i_X509_CRL(nil, &end, bytes.count)
        return unsafe (list, end.map { unsafe $0 - (start ?? $0) } ?? 0)
      }
      defer { unsafe X509_CRL_free(list) }
      guard let list = unsafe list, unsafe X509_STORE_add_crl(store, list) == 1 else {
        throw CertificateError(
          "\(file) holds no revocation list, neither PEM nor DER: \(LibraryError.last)")
      }
      rest = rest.dropFirst(count)
    } while !rest.isEmpty
  }

  /// Verifies the chain that a peer has presented, in DER with the leaf first.
  ///
  /// - Returns: the chain from the leaf to the CA.
  /// - Throws: the reason for rejecting the peer.
  /// - Cost: about 0.8 ms with OpenSSL 3.0, more than half of it to decode the public key.
  public func verify(_ presented: [Bytes]) throws(CertificateError) -> [Bytes] {
    try verify(parsed: Self.read(presented))
  }

  private func verify(parsed certificates: [Certificate]) throws(CertificateError) -> [Bytes] {
    try unsafe inspect(certificates) { (context, code) throws(CertificateError) in
      // Explaining a refusal reads the CA file, which costs more than the verification.
      if let other, Self.foreign.contains(code) { return try other.verify(parsed: certificates) }
      guard code == X509_V_OK else { throw unsafe refusal(of: certificates[0], context, code) }
      try checkNames(of: certificates[0])
      let chain = unsafe X509_STORE_CTX_get1_chain(context)
      defer { unsafe OPENSSL_sk_free(chain) }
      // `X509_STORE_CTX_get1_chain` retained each certificate, so take ownership of each.
      return unsafe (0..<OPENSSL_sk_num(chain)).compactMap { index in
        unsafe OPENSSL_sk_value(chain, index).map {
          unsafe Certificate(owned: OpaquePointer($0)).der
        }
      }
    }
  }

  /// Returns the reason to close an established connection: a certificate in its chain was revoked, or its CA is no
  /// longer trusted. Returns nil otherwise.
  ///
  /// Expiry of a certificate or a CRL is not a reason, because a CRL that is renewed late must not close every
  /// connection at once.
  public func revocationError(of chain: [Bytes]) -> CertificateError? {
    let reason = withdrawalAlone(of: chain)
    guard let other, reason?.isForeign ?? false else { return reason }
    return other.revocationError(of: chain)
  }

  private func withdrawalAlone(of chain: [Bytes]) -> CertificateError? {
    do throws(CertificateError) {
      let certificates = try Self.read(chain)
      return try unsafe inspect(certificates, flags: UInt(X509_V_FLAG_NO_CHECK_TIME)) {
        context, code in
        Self.withdrawals.contains(code)
          ? unsafe refusal(of: certificates[0], context, code) : nil
      }
    } catch { return error }
  }

  /// Explains why a DER certificate is rejected, as a phrase to follow "the certificate"; nil if it is accepted. Names
  /// are not checked.
  public func reason(against certificate: Bytes) -> String? {
    guard let certificate = Certificate(der: certificate) else { return "is none" }
    do throws(CertificateError) {
      return try unsafe inspect([certificate]) { (context, code) -> String? in
        code == X509_V_OK ? nil : unsafe reason(against: certificate, context, code)
      }
    } catch { return "is refused: \(error)" }
  }

  /// The verification errors that mean that no trusted CA signed the certificate.
  private static let foreign: Set<Int32> = [
    X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT,
    X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY, X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN,
    X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT, X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE,
    X509_V_ERR_CERT_SIGNATURE_FAILURE,
  ]
  private static let withdrawals = foreign.union([X509_V_ERR_CERT_REVOKED])

  private static func read(_ presented: [Bytes]) throws(CertificateError) -> [Certificate] {
    let certificates = presented.compactMap { Certificate(der: $0) }
    guard !certificates.isEmpty, certificates.count == presented.count else {
      throw CertificateError("the presented data is not a certificate")
    }
    return certificates
  }

  private func refusal(
    of leaf: Certificate, _ context: OpaquePointer, _ code: Int32
  ) -> CertificateError {
    let reason = unsafe reason(against: leaf, context, code)
    return CertificateError(
      "the certificate of \(CertificateDetails(leaf).subject) \(reason)",
      isForeign: Self.foreign.contains(code))
  }

  /// Describes a verification error and its remedy, as a phrase to follow "the certificate".
  private func reason(
    against leaf: Certificate, _ context: OpaquePointer, _ code: Int32
  ) -> String {
    let details = CertificateDetails(leaf)
    switch code {
    case X509_V_ERR_CERT_HAS_EXPIRED, X509_V_ERR_CERT_NOT_YET_VALID:
      if let lapse = details.lapse { return lapse }
      // The leaf is within its validity period, so a CA in the chain is expired or not yet valid.
      let above = unsafe X509_STORE_CTX_get_current_cert(context).flatMap { pointer in
        unsafe X509_up_ref(pointer)
        return unsafe CertificateDetails(Certificate(owned: pointer))
      }
      return "has a CA, \"\(above?.subject ?? details.issuer)\", that "
        + (above?.lapse ?? "has expired")
    case X509_V_ERR_CERT_REVOKED: return "is revoked"
    case X509_V_ERR_INVALID_PURPOSE:
      return "is not good for \(rules.role == .client ? "clients" : "servers")"
    case X509_V_ERR_UNABLE_TO_GET_CRL:
      return "cannot be checked: \(rules.crlFile ?? "") has no list of \"\(details.issuer)\""
    case X509_V_ERR_CRL_HAS_EXPIRED:
      return "cannot be checked: a list of revoked certificates in \(rules.crlFile ?? "")"
        + " has expired; replace it"
    case _ where Self.withdrawals.contains(code):
      return "is not trusted: \(details.distrust(authorityFile: rules.authorityFile))"
    default:
      let words = unsafe String(cString: X509_verify_cert_error_string(Int(code)))
      return "is refused: \(words)"
    }
  }

  /// Verifies a chain with libcrypto, and passes `X509_V_OK` or the error code to `body`.
  private func inspect<Result>(
    _ certificates: [Certificate], flags: UInt = 0,
    _ body: (OpaquePointer, Int32) throws(CertificateError) -> Result
  ) throws(CertificateError) -> Result {
    let others = unsafe OPENSSL_sk_new_null()
    defer { unsafe OPENSSL_sk_free(others) }
    for other in certificates.dropFirst() {
      unsafe _ = OPENSSL_sk_push(others, UnsafeRawPointer(other.pointer))
    }
    let context = unsafe X509_STORE_CTX_new()
    defer { unsafe X509_STORE_CTX_free(context) }
    guard let context = unsafe context,
      unsafe X509_STORE_CTX_init(context, store, certificates[0].pointer, others) == 1
    else { throw CertificateError("the check can't begin: \(LibraryError.last)") }
    let purpose = rules.role == .client ? X509_PURPOSE_SSL_CLIENT : X509_PURPOSE_SSL_SERVER
    unsafe _ = X509_STORE_CTX_set_purpose(context, purpose)
    unsafe X509_STORE_CTX_set_flags(context, flags)
    if flags & Self.partialChain != 0 {
      // No CRL can cover a trust anchor whose issuer is not in the bundle.
      unsafe X509_STORE_CTX_set_verify_cb(context) { isGood, context in
        let depth = unsafe X509_STORE_CTX_get_error_depth(context)
        let isAnchor = unsafe depth == OPENSSL_sk_num(X509_STORE_CTX_get0_chain(context)) - 1
        let lacksCRL = [X509_V_ERR_UNABLE_TO_GET_CRL, X509_V_ERR_UNABLE_TO_GET_CRL_ISSUER]
          .contains(unsafe X509_STORE_CTX_get_error(context))
        return isAnchor && lacksCRL ? 1 : isGood
      }
    }
    let isGood = unsafe X509_verify_cert(context) == 1
    // Clear libcrypto's error queue, so that the next caller does not see these errors.
    ERR_clear_error()
    let code = unsafe X509_STORE_CTX_get_error(context)
    // With CRLs, the chain up to a root comes first, because the root may have revoked an intermediate of the bundle.
    if !isGood, rules.crlFile != nil, flags & Self.partialChain == 0, Self.foreign.contains(code) {
      return try unsafe inspect(certificates, flags: flags | Self.partialChain, body)
    }
    return try unsafe body(context, isGood ? X509_V_OK : max(code, X509_V_ERR_UNSPECIFIED))
  }

  private func checkNames(of leaf: Certificate) throws(CertificateError) {
    let name = leaf.commonName
    if !rules.commonNames.isEmpty, !rules.commonNames.contains(where: { $0 == name }) {
      throw CertificateError(
        "the certificate's common name \(name ?? "") is none of"
          + " \(rules.commonNames.joined(separator: ", "))")
    }
    if !rules.hostNames.isEmpty, !rules.hostNames.contains(where: { leaf.names($0) }) {
      throw CertificateError(
        "the certificate of \(name ?? "an unnamed subject") is for none of"
          + " \(rules.hostNames.joined(separator: ", "))")
    }
  }
}
