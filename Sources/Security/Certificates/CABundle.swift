internal import CKeelsonOpenSSL
public import KeelsonPrimitives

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
  /// Further CAs that verify clients, whose keys the server does not have.
  public var otherClientCAs: Bytes = []
  /// The CAs of other front proxies, which are only published.
  package var frontProxyCAs: Bytes = []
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

  /// Returns the certificates in a PEM file, without anything else that it holds, such as a private key.
  public static func certificates(in path: String) throws(CertificateError) -> Bytes {
    try blocks("CERTIFICATE", in: path, Certificate.init(pem:)).flatMap(\.pem)
  }

  /// Returns the certificate chain in a PEM file, if its first certificate matches the key in another.
  public static func chain(in path: String, keyFile: String) throws(CertificateError) -> Bytes {
    defer { ERR_clear_error() }
    let chain = try blocks("CERTIFICATE", in: path, Certificate.init(pem:))
    let key = try blocks("PRIVATE KEY", in: keyFile, PrivateKey.init(pem:))[0]
    guard unsafe X509_check_private_key(chain[0].pointer, key.pointer) == 1 else {
      throw CertificateError("the key in \(keyFile) does not match the certificate in \(path)")
    }
    return chain.flatMap(\.pem)
  }

  /// Also publishes what verifies a serving certificate that the operator provides. It verifies no clients.
  ///
  /// That is the CA that signed the chain, if it is published or among `otherClientCAs`, and otherwise the chain's last
  /// certificate, which Go's clients accept as a trust anchor.
  public mutating func publishAnchor(ofChain chain: Bytes) {
    guard let last = Certificate.all(pem: chain).last else { return }
    let known = Certificate.all(pem: published)
    let anchor =
      (known + Certificate.all(pem: otherClientCAs)).first {
        $0.hasIssued(last) && CertificateIssuer.hasSigned($0.pem, last.pem)
      } ?? last
    if !known.contains(where: { $0.der == anchor.der }) { published = anchor.pem + published }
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
