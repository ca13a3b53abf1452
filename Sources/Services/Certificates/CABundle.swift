internal import COpenSSL
public import Primitives

/// The CAs of a server that issues its own certificates and those of its clients. Everything is PEM.
public struct CABundle: Hashable, Sendable {
  /// The CA that signs serving certificates.
  public var serverSigner: CertifiedKey
  /// The CA that signs client certificates.
  public var clientSigner: CertifiedKey
  /// The certificates with which clients verify the server.
  public var published: Bytes
  /// The certificates with which the server verifies clients.
  public var clientCAs: Bytes
  /// The intermediate certificates that the server sends after its own.
  public private(set) var chain: Bytes = []

  /// Creates the bundle of a single root CA.
  public init(_ authority: CertifiedKey) {
    (serverSigner, clientSigner) = (authority, authority)
    (published, clientCAs) = (authority.certificate, authority.certificate)
  }

  /// Reads an organisation's CAs. The first key signs.
  ///
  /// Clients are verified only by the CAs that have a key here. Under a root, every other intermediate could name any user.
  public init(certificateFile: String, keyFile: String) throws(CertificateError) {
    defer { ERR_clear_error() }
    let all = try Self.blocks("CERTIFICATE", in: certificateFile, Certificate.init(pem:))
    guard all.allSatisfy({ unsafe X509_check_ca($0.pointer) == 1 }) else {
      throw CertificateError("\(certificateFile) has a certificate that is not a CA")
    }
    let keys = try Self.blocks("PRIVATE KEY", in: keyFile, PrivateKey.init(pem:))
    let signers = try keys.map { key throws(CertificateError) in
      let matching = all.filter { unsafe X509_check_private_key($0.pointer, key.pointer) == 1 }
      guard let signer = matching.max(by: { $0.end ?? 0 < $1.end ?? 0 }) else {
        throw CertificateError("no certificate in \(certificateFile) matches a key in \(keyFile)")
      }
      let usages = UInt32(XKU_SSL_SERVER | XKU_SSL_CLIENT)
      guard unsafe X509_get_extended_key_usage(signer.pointer) & usages == usages else {
        throw CertificateError(
          "the CA in \(certificateFile) must allow both serverAuth and clientAuth")
      }
      return signer
    }
    self.init(CertifiedKey(certificate: signers[0].pem, privateKey: keys[0].pem))
    (published, clientCAs) = (all.flatMap(\.pem), signers.flatMap(\.pem))
    var next = signers.first
    for _ in all {
      guard let link = next, !link.hasIssued(link) else { break }
      chain += link.pem
      next = all.first { $0.hasIssued(link) }
    }
  }

  /// Lets a former root CA go on signing serving certificates and verifying clients, for as long as it is published.
  public mutating func overlap(with former: CertifiedKey) {
    guard published.contains(former.certificate), !clientCAs.contains(former.certificate) else {
      return
    }
    (serverSigner, chain) = (former, [])
    clientCAs += former.certificate
  }

  /// Parses the PEM blocks of a type. There must be one, and none may be cut off, as in a file that is still being written.
  private static func blocks<Item>(
    _ type: String, in path: String, _ parse: (Bytes) throws(CertificateError) -> Item
  ) throws(CertificateError) -> [Item] {
    let begin = Bytes("-----BEGIN ".utf8)
    let blocks = try BinaryFile.contents(of: path).split(separator: begin).filter {
      $0.prefix(40).contains(Bytes("\(type)-".utf8))
    }
    if blocks.isEmpty { throw CertificateError("\(path) has no \(type.lowercased()) in PEM") }
    return try blocks.map { block throws(CertificateError) in
      do throws(CertificateError) { return try parse(begin + block) } catch {
        throw CertificateError(
          "\(path) has a \(type.lowercased()) that is incomplete, damaged or encrypted")
      }
    }
  }
}

extension Certificate {
  /// Returns whether the names and key identifiers show this certificate as the issuer of another, or of itself.
  fileprivate func hasIssued(_ other: Certificate) -> Bool {
    unsafe X509_check_issued(pointer, other.pointer) == X509_V_OK
  }
}
