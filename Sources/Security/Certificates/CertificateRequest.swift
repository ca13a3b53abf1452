internal import CKeelsonOpenSSL
public import KeelsonPrimitives

/// A certificate signing request (CSR; PKCS #10, RFC 2986) whose self-signature has been verified.
@safe
public final class CertificateRequest {
  let pointer: OpaquePointer

  /// Parses exactly one PEM block, so that no other parser can see a different request.
  /// - Throws: for any other input, or if the request is not signed with its own key.
  /// - Cost: one signature verification, about 0.1 ms.
  public convenience init(pem: Bytes) throws(CertificateError) {
    guard let block = PEMBlock(only: pem), block.type == "CERTIFICATE REQUEST" else {
      throw CertificateError(
        "must be exactly one PEM block of type CERTIFICATE REQUEST, without headers or other text")
    }
    try self.init(der: block.bytes)
  }

  /// Parses exactly one request in DER, and verifies its signature.
  public init(der: Bytes) throws(CertificateError) {
    defer { ERR_clear_error() }
    let request = unsafe der.withUnsafeBufferPointer { bytes in
      var start = bytes.baseAddress
      return unsafe d2i_X509_REQ(nil, &start, bytes.count)
    }
    guard let request = unsafe request else {
      throw CertificateError("there is no certificate request in it")
    }
    unsafe pointer = request
    // Reject trailing data as Go does, because kubectl could not show such a request to its approver.
    guard unsafe i2d_X509_REQ(request, nil) == der.count else {
      throw CertificateError("the PEM block is not exactly one request in DER")
    }
    guard let key = unsafe X509_REQ_get0_pubkey(request), unsafe X509_REQ_verify(request, key) == 1
    else { throw CertificateError("the request is not signed with its own key") }
  }

  deinit { unsafe X509_REQ_free(pointer) }

  public var publicKey: PublicKey { unsafe PublicKey(X509_REQ_get0_pubkey(pointer)) }

  /// The subject's common name, which is the user. If there are several, the last one wins, as in Go.
  public var commonName: String? { subject(NID_commonName).last }

  /// Whether its subject has more than one common name. A certificate with such a subject identifies no user.
  public var hasSeveralCommonNames: Bool { subject(NID_commonName).count > 1 }

  /// The subject's organizations, which Kubernetes treats as the user's groups.
  public var organizations: [String] { subject(NID_organizationName) }

  private func subject(_ attribute: Int32) -> [String] {
    let subject = unsafe X509_REQ_get_subject_name(pointer)
    var values: [String] = []
    var index: Int32 = -1
    while true {
      index = unsafe X509_NAME_get_index_by_NID(subject, attribute, index)
      if index < 0 { return values }
      if let text = unsafe SubjectText.text(at: index, of: subject) { values.append(text) }
    }
  }

  public var alternativeNames: [AlternativeName] {
    // Require the standard extension attribute. libcrypto would fall back to Microsoft's, which kubectl does not show.
    guard unsafe X509_REQ_get_attr_by_NID(pointer, NID_ext_req, -1) >= 0 else { return [] }
    let extensions = unsafe X509_REQ_get_extensions(pointer)
    defer {
      while let entry = unsafe OPENSSL_sk_pop(extensions) {
        unsafe X509_EXTENSION_free(OpaquePointer(entry))
      }
      unsafe OPENSSL_sk_free(extensions)
    }
    return unsafe AlternativeName.all(
      in: X509V3_get_d2i(extensions, NID_subject_alt_name, nil, nil))
  }
}

extension CertificateRequest {
  /// Generates a P-256 key, and a request for it. Both are returned in PEM.
  package static func make(commonName: String, organizations: [String]) throws(CertificateError)
    -> (request: Bytes, privateKey: Bytes)
  {
    let key = try PrivateKey()
    guard let request = unsafe X509_REQ_new() else { throw CertificateError("no memory") }
    defer { unsafe X509_REQ_free(request) }

    try unsafe SubjectText.add(
      commonName: commonName, organizations: organizations, to: X509_REQ_get_subject_name(request))
    guard unsafe X509_REQ_set_pubkey(request, key.pointer) == 1,
      unsafe X509_REQ_sign(request, key.pointer, EVP_sha256()) > 0
    else { throw CertificateError("cannot sign a certificate request: \(LibraryError.last)") }

    let pem = unsafe PEMText.write { bio in unsafe PEM_write_bio_X509_REQ(bio, request) }
    return (pem, key.pem)
  }
}

/// Encodes and decodes the attributes of an X.509 name.
enum SubjectText {
  /// libcrypto's `MBSTRING_UTF8`, a macro that Swift does not import. It equals `MBSTRING_FLAG`.
  private static let utf8Encoding: Int32 = 0x1000

  /// Adds the attributes that are not empty to a name.
  static func add(commonName: String, organizations: [String], to subject: OpaquePointer?)
    throws(CertificateError)
  {
    let attributes = organizations.map { ("O", $0) } + [("CN", commonName)]
    for (field, value) in attributes where !value.isEmpty {
      let bytes = Bytes(value.utf8)
      guard (1...64).contains(bytes.count), !bytes.contains(0) else {
        throw CertificateError("\"\(value)\" does not fit into a subject: 1 to 64 bytes do")
      }
      let result = unsafe X509_NAME_add_entry_by_txt(
        subject, field, utf8Encoding, bytes, Int32(bytes.count), -1, 0)
      guard result == 1 else {
        throw CertificateError("cannot add \"\(value)\" to a subject: \(LibraryError.last)")
      }
    }
  }

  /// Returns the attribute at an index as a string; nil if it is missing or not a string.
  static func text(at place: Int32, of subject: OpaquePointer?) -> String? {
    guard place >= 0,
      let entry = unsafe X509_NAME_get_entry(subject, place),
      let data = unsafe X509_NAME_ENTRY_get_data(entry)
    else { return nil }
    var text: UnsafeMutablePointer<UInt8>?
    let count = unsafe ASN1_STRING_to_UTF8(&text, data)
    guard count >= 0, let start = unsafe text else { return nil }
    defer { unsafe CRYPTO_free(start, "", 0) }
    return unsafe String(
      decoding: UnsafeBufferPointer(start: start, count: Int(count)), as: UTF8.self)
  }
}
