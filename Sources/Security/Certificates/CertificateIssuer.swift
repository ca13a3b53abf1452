internal import CKeelsonOpenSSL
internal import Glibc
public import KeelsonPrimitives

/// Issues certificates with new keys (ECDSA on P-256, RFC 5280).
///
/// Cost: under a millisecond each, plus the time to get random numbers from the system.
public enum CertificateIssuer {
  /// Creates a CA that can only sign leaf certificates.
  public static func makeCA(
    commonName: String, organization: String = "", validSeconds: Int64
  ) throws(CertificateError) -> CertifiedKey {
    let description = CertificateDescription(
      commonName: commonName, organization: organization, usage: [], validSeconds: validSeconds)
    let key = try PrivateKey()
    return try signCA(Certificate(describing: description, key: key, issuer: nil), key)
  }

  /// Derives an independent root CA from another CA's key, with the same validity.
  ///
  /// Ed25519 signs deterministically, so every holder of `parent` gets the same bytes.
  package static func deriveCA(named name: String, from parent: CertifiedKey)
    throws(CertificateError) -> CertifiedKey
  {
    let (original, originalKey) = try signer(parent)
    let key = try PrivateKey(seed: sha256(sha256(name.utf8 + originalKey.pem)))
    // Some clients select a CA by its name alone.
    let description = CertificateDescription(
      commonName: "\(name)@\(original.begin ?? 0)", usage: [], validSeconds: 1)
    let certificate = try Certificate(describing: description, key: key, issuer: nil)
    guard
      unsafe X509_set_serialNumber(certificate.pointer, X509_get_serialNumber(original.pointer))
        == 1,
      unsafe X509_set1_notBefore(certificate.pointer, X509_get0_notBefore(original.pointer)) == 1,
      unsafe X509_set1_notAfter(certificate.pointer, X509_get0_notAfter(original.pointer)) == 1
    else { throw CertificateError("no certificate can be made: \(LibraryError.last)") }
    return try signCA(certificate, key)
  }

  private static func signCA(_ certificate: Certificate, _ key: PrivateKey) throws(CertificateError)
    -> CertifiedKey
  {
    try certificate.add(NID_basic_constraints, "critical,CA:TRUE,pathlen:0", issuer: certificate)
    try certificate.add(NID_key_usage, "critical,keyCertSign,cRLSign", issuer: certificate)
    try certificate.add(NID_subject_key_identifier, "hash", issuer: certificate)
    return try certificate.sign(by: key, key: key)
  }

  /// Issues a certificate signed by a CA. Throws on failure, or if the certificate would outlive the CA.
  public static func issue(
    _ description: CertificateDescription, by authority: CertifiedKey
  ) throws(CertificateError) -> CertifiedKey {
    let (issuer, issuerKey) = try signer(authority)
    if let left = issuer.secondsLeft, left < description.validSeconds {
      throw CertificateError(
        "the CA's certificate expires in \(left / 3_600) hours, and this one should last"
          + " \(description.validSeconds / 3_600): make it shorter, or create a new CA")
    }
    return try make(description, issuer: issuer, issuerKey: issuerKey)
  }

  /// Issues a certificate for a CSR's subject and key. The CSR's SANs are copied to server certificates only.
  ///
  /// - Parameter keyUsages: key usages by libcrypto's names, such as `digitalSignature`.
  /// - Parameter validSeconds: the validity, which is capped at the CA's expiry.
  /// - Parameter earliest: the lower bound of notBefore, in Unix time.
  /// - Parameter now: the current Unix time.
  /// - Returns: the certificate in PEM.
  public static func issue(
    _ request: CertificateRequest, for usage: CertificateDescription.Usage = .client,
    keyUsages: [String], validSeconds: Int64, beginning earliest: Int64 = 0, at now: Int64,
    by authority: CertifiedKey
  ) throws(CertificateError) -> Bytes {
    let (issuer, issuerKey) = try signer(authority)
    let end = min(now + validSeconds, issuer.end ?? now)
    guard end > now else { throw CertificateError("the CA's certificate has expired") }
    let begin = begin(at: now, earliest: earliest)
    guard begin < end else {
      throw CertificateError("the certificate would expire before it becomes valid")
    }
    let certificate = try Certificate(for: request, from: begin..<end, issuer: issuer)
    try certificate.add(NID_basic_constraints, "critical,CA:FALSE", issuer: issuer)
    if !keyUsages.isEmpty {
      let usages = (["critical"] + keyUsages).joined(separator: ",")
      try certificate.add(NID_key_usage, usages, issuer: issuer)
    }
    try certificate.add(usage, issuer: issuer)
    try certificate.addKeyIdentifier(of: issuer)
    if usage.contains(.server) {
      try certificate.add(hosts: request.alternativeNames.hosts, issuer: issuer)
    }
    try certificate.sign(by: issuerKey)
    return certificate.pem
  }

  /// Returns notBefore for a new certificate: five minutes ago to allow for clock skew, but not before `earliest`.
  static func begin(at now: Int64, earliest: Int64) -> Int64 { max(now - 300, earliest) }

  private static func signer(
    _ authority: CertifiedKey
  ) throws(CertificateError) -> (Certificate, PrivateKey) {
    let issuer = try Certificate(pem: authority.certificate)
    let issuerKey = try PrivateKey(pem: authority.privateKey)
    guard unsafe X509_check_private_key(issuer.pointer, issuerKey.pointer) == 1 else {
      throw CertificateError("the CA's key does not match its certificate")
    }
    guard unsafe X509_check_ca(issuer.pointer) == 1 else {
      throw CertificateError("the signing certificate is not a CA")
    }
    return (issuer, issuerKey)
  }

  /// Returns whether a CA has signed a certificate. Both are PEM.
  public static func hasSigned(_ authority: Bytes, _ certificate: Bytes) -> Bool {
    guard let issuer = try? Certificate(pem: authority),
      let issued = try? Certificate(pem: certificate)
    else { return false }
    defer { ERR_clear_error() }
    return unsafe X509_verify(issued.pointer, X509_get0_pubkey(issuer.pointer)) == 1
  }

  /// Returns the expiry of a PEM certificate in Unix time; nil if it cannot be parsed.
  public static func end(of certificate: Bytes) -> Int64? {
    (try? Certificate(pem: certificate))?.end
  }

  /// Returns a PEM certificate's validity period in Unix time; nil if it cannot be parsed or the period is empty.
  public static func validity(of certificate: Bytes) -> Range<Int64>? {
    guard let parsed = try? Certificate(pem: certificate), let begin = parsed.begin,
      let end = parsed.end, begin < end
    else { return nil }
    return begin..<end
  }

  /// Creates a self-signed certificate, which encrypts traffic but authenticates no one.
  public static func makeSelfSigned(
    _ description: CertificateDescription
  ) throws(CertificateError) -> CertifiedKey {
    try make(description, issuer: nil, issuerKey: nil)
  }

  /// Returns the seconds until a PEM certificate expires; negative if it has expired.
  public static func secondsLeft(of certificate: Bytes) throws(CertificateError) -> Int64 {
    guard let seconds = try Certificate(pem: certificate).secondsLeft else {
      throw CertificateError("the certificate's end is no time")
    }
    return seconds
  }

  /// Returns whether a PEM certificate is valid for all these hosts: DNS names, wildcard names and IP addresses.
  public static func isCertificate(
    _ certificate: Bytes, for hosts: [String]
  ) throws(CertificateError) -> Bool {
    let certificate = try Certificate(pem: certificate)
    // A wildcard is not a host name, so test it with an arbitrary label.
    return hosts.allSatisfy { certificate.names($0.hasPrefix("*.") ? "any" + $0.dropFirst() : $0) }
  }

  private static func make(
    _ description: CertificateDescription, issuer: Certificate?, issuerKey: PrivateKey?
  ) throws(CertificateError) -> CertifiedKey {
    let key = try PrivateKey()
    let certificate = try Certificate(describing: description, key: key, issuer: issuer)
    let signer = issuer ?? certificate
    try certificate.add(NID_basic_constraints, "critical,CA:FALSE", issuer: signer)
    try certificate.add(NID_key_usage, "critical,digitalSignature", issuer: signer)
    try certificate.add(description.usage, issuer: signer)
    try certificate.add(NID_subject_key_identifier, "hash", issuer: signer)
    if let issuer { try certificate.addKeyIdentifier(of: issuer) }
    try certificate.add(hosts: description.alternativeNames, issuer: signer)
    return try certificate.sign(by: issuerKey ?? key, key: key)
  }
}

extension Certificate {
  /// Names the issuer's key. Some older CAs have no identifier.
  fileprivate func addKeyIdentifier(of issuer: Certificate) throws(CertificateError) {
    if unsafe X509_get0_subject_key_id(issuer.pointer) == nil { return }
    try add(NID_authority_key_identifier, "keyid:always", issuer: issuer)
  }

  fileprivate func add(
    _ usage: CertificateDescription.Usage, issuer: Certificate
  ) throws(CertificateError) {
    var purposes: [String] = []
    if usage.contains(.server) { purposes.append("serverAuth") }
    if usage.contains(.client) { purposes.append("clientAuth") }
    if purposes.isEmpty { return }
    try add(NID_ext_key_usage, purposes.joined(separator: ","), issuer: issuer)
  }

  /// Adds SANs: DNS names, with an optional leading wildcard, and IP addresses.
  fileprivate func add(hosts: [String], issuer: Certificate) throws(CertificateError) {
    if hosts.isEmpty { return }
    let names = try hosts.map { name throws(CertificateError) in try AlternativeName.setting(name) }
    try add(NID_subject_alt_name, names.joined(separator: ","), issuer: issuer)
  }
}
