internal import CKeelsonOpenSSL
internal import Glibc
internal import KeelsonPrimitives

/// Wraps a libcrypto `X509`.
@safe
final class Certificate {
  let pointer: OpaquePointer

  init(pem: Bytes) throws(CertificateError) {
    let certificate = unsafe PEMText.read(pem) { bio in
      unsafe PEM_read_bio_X509(bio, nil, nil, nil)
    }
    guard let certificate = unsafe certificate else {
      throw CertificateError("there is no certificate in it")
    }
    unsafe pointer = certificate
  }

  /// Parses all certificates in PEM data, in order.
  static func all(pem: Bytes) -> [Certificate] {
    let found = unsafe PEMText.read(pem) { bio -> [Certificate]? in
      var found: [Certificate] = []
      while let next = unsafe PEM_read_bio_X509(bio, nil, nil, nil) {
        unsafe found.append(Certificate(owned: next))
      }
      return found
    }
    return found ?? []
  }

  init?(der: Bytes) {
    let certificate = unsafe der.withUnsafeBytes { bytes in
      var start = unsafe bytes.baseAddress?.assumingMemoryBound(to: UInt8.self)
      return unsafe d2i_X509(nil, &start, bytes.count)
    }
    guard let certificate = unsafe certificate else {
      ERR_clear_error()
      return nil
    }
    unsafe pointer = certificate
  }

  /// Wraps an `X509`, and takes ownership of one reference to it.
  init(owned pointer: OpaquePointer) { unsafe self.pointer = pointer }

  deinit { unsafe X509_free(pointer) }

  /// Creates an unsigned certificate without extensions.
  init(
    describing description: CertificateDescription, key: PrivateKey, issuer: Certificate?
  ) throws(CertificateError) {
    guard let certificate = unsafe X509_new() else { throw CertificateError("no memory") }
    unsafe pointer = certificate
    guard description.validSeconds > 0 else {
      throw CertificateError("a certificate must be valid for a time")
    }
    let now = Int64(time(nil))
    let begin = CertificateIssuer.begin(at: now, earliest: description.minNotBefore)
    var isDone = unsafe X509_set_version(pointer, 2) == 1
    isDone = isDone && setSerialNumber()
    isDone =
      unsafe isDone
      && X509_gmtime_adj(X509_getm_notBefore(pointer), Int(begin - now)) != nil
      && X509_gmtime_adj(X509_getm_notAfter(pointer), Int(description.validSeconds)) != nil
      && X509_set_pubkey(pointer, key.pointer) == 1
    try unsafe SubjectText.add(
      commonName: description.commonName, organizations: description.organizations,
      to: X509_get_subject_name(pointer))
    let issuerName = unsafe X509_get_subject_name(issuer?.pointer ?? pointer)
    isDone = unsafe isDone && X509_set_issuer_name(pointer, issuerName) == 1
    guard isDone else { throw CertificateError("no certificate can be made: \(LibraryError.last)") }
  }

  /// Creates an unsigned certificate without extensions for a CSR's subject and key.
  /// - Parameter times: the validity period, in Unix time.
  init(
    for request: CertificateRequest, from times: Range<Int64>, issuer: Certificate
  ) throws(CertificateError) {
    guard let certificate = unsafe X509_new() else { throw CertificateError("no memory") }
    unsafe pointer = certificate
    let isDone =
      unsafe X509_set_version(pointer, 2) == 1 && setSerialNumber()
      && ASN1_TIME_set(X509_getm_notBefore(pointer), Int(times.lowerBound)) != nil
      && ASN1_TIME_set(X509_getm_notAfter(pointer), Int(times.upperBound)) != nil
      && X509_set_pubkey(pointer, X509_REQ_get0_pubkey(request.pointer)) == 1
      && X509_set_subject_name(pointer, X509_REQ_get_subject_name(request.pointer)) == 1
      && X509_set_issuer_name(pointer, X509_get_subject_name(issuer.pointer)) == 1
    guard isDone else { throw CertificateError("no certificate can be made: \(LibraryError.last)") }
  }

  /// Sets a random 159-bit serial number, which is unpredictable and positive (RFC 5280, section 4.1.2.2).
  private func setSerialNumber() -> Bool {
    let number = unsafe BN_new()
    defer { unsafe BN_free(number) }
    return unsafe BN_rand(number, 159, 0, 0) == 1
      && BN_to_ASN1_INTEGER(number, X509_get_serialNumber(pointer)) != nil
  }

  func add(_ identifier: Int32, _ value: String, issuer: Certificate) throws(CertificateError) {
    var context = unsafe X509V3_CTX()
    unsafe X509V3_set_ctx(&context, issuer.pointer, pointer, nil, nil, 0)
    let entry = unsafe X509V3_EXT_conf_nid(nil, &context, identifier, value)
    defer { unsafe X509_EXTENSION_free(entry) }
    guard let entry = unsafe entry, unsafe X509_add_ext(pointer, entry, -1) == 1 else {
      throw CertificateError("\"\(value)\" is no part of a certificate: \(LibraryError.last)")
    }
  }

  func sign(by signer: PrivateKey, key: PrivateKey) throws(CertificateError) -> CertifiedKey {
    try sign(by: signer)
    return CertifiedKey(certificate: pem, privateKey: key.pem)
  }

  func sign(by signer: PrivateKey) throws(CertificateError) {
    // EdDSA has its own digest.
    let isEdDSA = [EVP_PKEY_ED25519, EVP_PKEY_ED448].contains(
      unsafe EVP_PKEY_get_id(signer.pointer))
    guard unsafe X509_sign(pointer, signer.pointer, isEdDSA ? nil : EVP_sha256()) > 0 else {
      throw CertificateError("the certificate can't be signed: \(LibraryError.last)")
    }
  }

  var pem: Bytes { unsafe PEMText.write { bio in unsafe PEM_write_bio_X509(bio, pointer) } }

  var der: Bytes { unsafe DER.written { unsafe i2d_X509(pointer, $0) } }

  var secondsLeft: Int64? { end.map { $0 - Int64(time(nil)) } }

  /// notBefore, in Unix time.
  var begin: Int64? { unsafe Self.seconds(X509_get0_notBefore(pointer)) }

  /// notAfter, in Unix time.
  var end: Int64? { unsafe Self.seconds(X509_get0_notAfter(pointer)) }

  private static func seconds(_ time: UnsafePointer<ASN1_TIME>?) -> Int64? {
    let epoch = unsafe ASN1_TIME_set(nil, 0)
    defer { unsafe ASN1_STRING_free(epoch) }
    var (days, seconds): (Int32, Int32) = (0, 0)
    guard unsafe ASN1_TIME_diff(&days, &seconds, epoch, time) == 1 else { return nil }
    return Int64(days) * 86_400 + Int64(seconds)
  }

  /// The whole subject, in DER.
  var subjectName: Bytes {
    unsafe DER.written { unsafe i2d_X509_NAME(X509_get_subject_name(pointer), $0) }
  }

  /// The first common name of the subject, which etcd compares too; nil if there is none.
  var commonName: String? { unsafe Self.commonName(X509_get_subject_name(pointer)) }

  /// The first common name of the issuer; nil if there is none.
  var issuerName: String? { unsafe Self.commonName(X509_get_issuer_name(pointer)) }

  private static func commonName(_ name: OpaquePointer?) -> String? {
    let index = unsafe X509_NAME_get_index_by_NID(name, NID_commonName, -1)
    return unsafe SubjectText.text(at: index, of: name)
  }

  /// Returns whether the names and key identifiers show this certificate as the issuer of another, or of itself.
  func hasIssued(_ other: Certificate) -> Bool {
    unsafe X509_check_issued(pointer, other.pointer) == X509_V_OK
  }

  var isCA: Bool { unsafe X509_get_extension_flags(pointer) & UInt32(EXFLAG_CA) != 0 }

  var publicKey: PublicKey { unsafe PublicKey(X509_get0_pubkey(pointer)) }

  /// Whether the certificate has SANs of any type.
  var hasAlternativeNames: Bool {
    unsafe X509_get_ext_by_NID(pointer, NID_subject_alt_name, -1) >= 0
  }

  var alternativeNames: [AlternativeName] {
    unsafe AlternativeName.all(in: X509_get_ext_d2i(pointer, NID_subject_alt_name, nil, nil))
  }

  /// The host names and addresses among the alternative names.
  var hosts: [String] { alternativeNames.hosts }

  /// Returns whether an IP address is among the SANs of that type.
  func hasAddress(_ address: String) -> Bool {
    unsafe X509_check_ip_asc(pointer, address, 0) == 1
  }

  /// Returns whether a host name or IP address matches a SAN. The common name is ignored.
  func names(_ host: String) -> Bool {
    let onlyAlternatives = UInt32(X509_CHECK_FLAG_NEVER_CHECK_SUBJECT)
    if hasAddress(host) { return true }
    return unsafe X509_check_host(pointer, host, host.utf8.count, onlyAlternatives, nil) == 1
  }
}
