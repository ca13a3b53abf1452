internal import COpenSSL
internal import Glibc
public import Primitives

/// Makes certificates with new keys (ECDSA on P-256, RFC 5280).
///
/// Cost: below a millisecond each, but for the random numbers that the system gives.
public enum CertificateIssuer {
  /// Makes an authority that signs others, and no further authorities.
  public static func makeAuthority(
    commonName: String, organization: String = "", validSeconds: Int64
  ) throws(CertificateError) -> CertifiedKey {
    let description = CertificateDescription(
      commonName: commonName, organization: organization, usage: [], validSeconds: validSeconds)
    let key = try PrivateKey()
    let certificate = try Certificate(describing: description, key: key, issuer: nil)
    try certificate.add(NID_basic_constraints, "critical,CA:TRUE,pathlen:0", issuer: certificate)
    try certificate.add(NID_key_usage, "critical,keyCertSign,cRLSign", issuer: certificate)
    try certificate.add(NID_subject_key_identifier, "hash", issuer: certificate)
    return try certificate.sign(by: key, key: key)
  }

  /// Makes a certificate that an authority signs.
  ///
  /// - Throws: also where the authority's certificate ends before that which is asked for.
  public static func issue(
    _ description: CertificateDescription, by authority: CertifiedKey
  ) throws(CertificateError) -> CertifiedKey {
    let (issuer, issuerKey) = try signer(authority)
    if let left = issuer.secondsLeft, left < description.validSeconds {
      throw CertificateError(
        "the authority's certificate ends in \(left / 3_600) hours, and this one should last"
          + " \(description.validSeconds / 3_600): make it shorter, or make another authority")
    }
    return try make(description, issuer: issuer, issuerKey: issuerKey)
  }

  /// Makes a certificate for the subject and the key of a request. That of a server is for the hosts that the request names;
  /// that of a client says who somebody is, and not where a server is found.
  ///
  /// - Parameter usage: what the certificate is good for.
  /// - Parameter keyUsages: what the key may do, in the library's words, such as `digitalSignature`.
  /// - Parameter validSeconds: how long it is to last; it ends with the authority at the latest.
  /// - Parameter earliest: when it begins at the earliest, in seconds since 1970.
  /// - Parameter now: the same for the present.
  /// - Returns: the certificate in PEM.
  public static func issue(
    _ request: CertificateRequest, for usage: CertificateDescription.Usage = .client,
    keyUsages: [String], validSeconds: Int64, beginning earliest: Int64 = 0, at now: Int64,
    by authority: CertifiedKey
  ) throws(CertificateError) -> Bytes {
    let (issuer, issuerKey) = try signer(authority)
    let end = min(now + validSeconds, issuer.end ?? now)
    guard end > now else { throw CertificateError("the authority's certificate has ended") }
    let begin = begin(at: now, earliest: earliest)
    guard begin < end else { throw CertificateError("the certificate would end before it begins") }
    let certificate = try Certificate(for: request, from: begin..<end, issuer: issuer)
    try certificate.add(NID_basic_constraints, "critical,CA:FALSE", issuer: issuer)
    if !keyUsages.isEmpty {
      let usages = (["critical"] + keyUsages).joined(separator: ",")
      try certificate.add(NID_key_usage, usages, issuer: issuer)
    }
    try certificate.add(usage, issuer: issuer)
    try certificate.add(NID_authority_key_identifier, "keyid:always", issuer: issuer)
    if usage.contains(.server) {
      try certificate.add(hosts: request.alternativeNames.hosts, issuer: issuer)
    }
    try certificate.sign(by: issuerKey)
    return certificate.pem
  }

  /// When a new certificate begins: some minutes ago if it may, since clocks differ.
  static func begin(at now: Int64, earliest: Int64) -> Int64 { max(now - 300, earliest) }

  private static func signer(
    _ authority: CertifiedKey
  ) throws(CertificateError) -> (Certificate, PrivateKey) {
    let issuer = try Certificate(pem: authority.certificate)
    let issuerKey = try PrivateKey(pem: authority.privateKey)
    guard unsafe X509_check_private_key(issuer.pointer, issuerKey.pointer) == 1 else {
      throw CertificateError("the authority's key is not that of its certificate")
    }
    guard unsafe X509_check_ca(issuer.pointer) == 1 else {
      throw CertificateError("the certificate that should sign is no authority's")
    }
    return (issuer, issuerKey)
  }

  /// When a certificate in PEM ends, in seconds since 1970; nil if it is none.
  public static func end(of certificate: Bytes) -> Int64? {
    (try? Certificate(pem: certificate))?.end
  }

  /// The validity period of a certificate in PEM, in Unix time; nil if it cannot be parsed or the period is empty.
  public static func validity(of certificate: Bytes) -> Range<Int64>? {
    guard let parsed = try? Certificate(pem: certificate), let begin = parsed.begin,
      let end = parsed.end, begin < end
    else { return nil }
    return begin..<end
  }

  /// Makes a certificate that vouches for itself: traffic is encrypted, and nobody knows with whom.
  public static func makeSelfSigned(
    _ description: CertificateDescription
  ) throws(CertificateError) -> CertifiedKey {
    try make(description, issuer: nil, issuerKey: nil)
  }

  /// The seconds until a certificate in PEM ends, below zero if it has ended.
  public static func secondsLeft(of certificate: Bytes) throws(CertificateError) -> Int64 {
    guard let seconds = try Certificate(pem: certificate).secondsLeft else {
      throw CertificateError("the certificate's end is no time")
    }
    return seconds
  }

  /// Whether a certificate in PEM is for each of these hosts: names, addresses and `*.` with a domain.
  public static func isCertificate(
    _ certificate: Bytes, for hosts: [String]
  ) throws(CertificateError) -> Bool {
    let certificate = try Certificate(pem: certificate)
    // A star is no host's name: it is for any.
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
    if issuer != nil {
      try certificate.add(NID_authority_key_identifier, "keyid:always", issuer: signer)
    }
    try certificate.add(hosts: description.alternativeNames, issuer: signer)
    return try certificate.sign(by: issuerKey ?? key, key: key)
  }
}

extension Certificate {
  fileprivate func add(
    _ usage: CertificateDescription.Usage, issuer: Certificate
  ) throws(CertificateError) {
    var purposes: [String] = []
    if usage.contains(.server) { purposes.append("serverAuth") }
    if usage.contains(.client) { purposes.append("clientAuth") }
    if purposes.isEmpty { return }
    try add(NID_ext_key_usage, purposes.joined(separator: ","), issuer: issuer)
  }

  /// Has it be for hosts: names, with at most one asterisk in front, and addresses.
  fileprivate func add(hosts: [String], issuer: Certificate) throws(CertificateError) {
    if hosts.isEmpty { return }
    let names = try hosts.map { name throws(CertificateError) in try AlternativeName.setting(name) }
    try add(NID_subject_alt_name, names.joined(separator: ","), issuer: issuer)
  }
}
