internal import KeelsonCertificates
public import KeelsonPrimitives

/// A token issuer's key (JWK, RFC 7517). It verifies tokens, and signs them if it is private.
public struct TokenKey: Sendable {
  /// The key ID (`kid`), if any.
  public private(set) var id: ByteString?
  /// The hash of the public key, which tells apart keys that were given the same ID.
  package let digest: ByteString
  /// Whether the issuer's key set lists the key.
  package var isPublished = true
  /// The key, loaded once per accepted algorithm.
  private let keys: [(method: SigningMethod, key: SigningKey)]

  private static let rsaBits: Int32 = 2_048
  /// The methods of service account tokens. Exactly one fits each supported key.
  private static let ownMethods = ["RS256", "ES256", "ES384", "ES512"].compactMap(
    SigningMethod.init)

  // MARK: Own keys

  /// Generates an RSA private key as PEM. Cost: a few hundred milliseconds.
  public static func makePrivateKey() throws(IdentityError) -> Bytes {
    do throws(CertificateError) { return try PrivateKey(rsaBits: rsaBits).pem } catch {
      throw .options(error.description)
    }
  }

  /// Loads an unencrypted RSA or ECDSA private key.
  public init(privateKey pem: Bytes) throws(IdentityError) {
    try self.init { method throws(IdentityError) in
      try SigningKey(privateKey: pem, method: method, name: "")
    }
  }

  /// Loads the public keys of the certificates, public keys and private keys in a PEM file. There must be one.
  public static func publicKeys(in pem: Bytes) throws(IdentityError) -> [TokenKey] {
    let found = PEMBlock.all(in: pem).compactMap(PublicKeyInformation.of)
    if found.isEmpty { throw .options("it has no certificate and no unencrypted key in PEM") }
    return try found.map { information throws(IdentityError) in
      try TokenKey { method throws(IdentityError) in
        try SigningKey(publicKey: information, method: method, name: "")
      }
    }
  }

  /// Loads a key with the method that fits it. The key ID is derived from the public key, as in kube-apiserver.
  private init(_ load: (SigningMethod) throws(IdentityError) -> SigningKey) throws(IdentityError) {
    var found: (method: SigningMethod, key: SigningKey)?
    for method in Self.ownMethods where found == nil {
      found = (try? load(method)).map { (method, $0) }
    }
    guard let found else {
      throw .options(
        "it has no such key, unencrypted: RSA with at least 2048 bits, or ECDSA with P-256, P-384 or P-521"
      )
    }
    keys = [found]
    digest = Self.digest(of: found.key)
    id = digest
  }

  private static func digest(of key: SigningKey) -> ByteString {
    ByteString(decoding: Base64.urlEncoded(sha256(key.publicKey)))
  }

  /// Loads a public key of an external signer, which chooses the ID.
  /// - Parameter information: a DER `SubjectPublicKeyInfo`.
  package init(publicKey information: Bytes, id: ByteString) throws(IdentityError) {
    try self.init { method throws(IdentityError) in
      try SigningKey(publicKey: information, method: method, name: "")
    }
    self.id = id
  }

  /// The name of the signing algorithm, such as `RS256`.
  public var algorithm: ByteString { ByteString(keys[0].method.name) }

  public var isPrivate: Bool { keys[0].key.isPrivate }

  /// Signs a token with these JSON claims.
  /// - Throws: `verifyOnly` if the key is not private.
  public func sign(_ claims: Bytes) throws(IdentityError) -> ByteString {
    guard let (method, key) = keys.first, let id else { throw .verifyOnly }
    let header = "{\"alg\":\"\(method.name)\",\"kid\":\"\(id)\"}"
    return ByteString(
      decoding: try JSONWebToken.make(header: ByteString(header), claims: claims, by: key))
  }

  /// The public key as a JWK in JSON; nil if it has no ID.
  public var webKey: String? {
    guard let (method, key) = keys.first, let id = id.map(Self.escaped) else { return nil }
    func text(_ number: some Sequence<UInt8>) -> String {
      String(decoding: Base64.urlEncoded(Bytes(number)), as: UTF8.self)
    }
    if let (modulus, exponent) = PublicKeyInformation.rsaNumbers(key.publicKey) {
      return #"{"use":"sig","kty":"RSA","kid":"\#(id)","alg":"\#(method.name)","#
        + #""n":"\#(text(modulus))","e":"\#(text(exponent))"}"#
    }
    // An uncompressed point, with which the encoded key ends, is its two coordinates.
    let point = key.publicKey.suffix(2 * method.numberBytes)
    return
      #"{"use":"sig","kty":"EC","kid":"\#(id)","crv":"P-\#(method.curveBits)","alg":"\#(method.name)","#
      + #""x":"\#(text(point.prefix(method.numberBytes)))","y":"\#(text(point.suffix(method.numberBytes)))"}"#
  }

  /// Escapes a key ID for a JSON string.
  private static func escaped(_ id: ByteString) -> String {
    String(id).unicodeScalars.map { scalar in
      guard scalar.value < 32 || scalar == "\"" || scalar == "\\" else { return String(scalar) }
      return "\\u00" + (scalar.value < 16 ? "0" : "") + String(scalar.value, radix: 16)
    }.joined()
  }

  // MARK: External keys

  /// Parses a public JWK; nil if it cannot verify tokens with any of these methods.
  /// - Parameter members: the JWK's string members.
  public init?(webKey members: [ByteString: ByteString], for methods: [SigningMethod]) {
    func number(_ name: ByteString) -> Bytes? {
      members[name].flatMap { Base64.urlDecoded(Bytes($0.utf8)[...]) }
    }
    let information: Bytes?
    switch members["kty"] {
    case "RSA":
      guard let modulus = number("n"), let exponent = number("e") else { return nil }
      information = PublicKeyInformation.rsa(modulus: modulus, exponent: exponent)
    case "EC":
      guard let x = number("x"), let y = number("y") else { return nil }
      information = PublicKeyInformation.elliptic(curve: members["crv"] ?? "", x: x, y: y)
    default: return nil
    }
    guard let information, members["use"] != "enc" else { return nil }
    keys = methods.compactMap { method in
      (try? SigningKey(publicKey: information, method: method, name: "")).map { (method, $0) }
    }
    guard let first = keys.first else { return nil }
    digest = Self.digest(of: first.key)
    id = members["kid"]
  }

  /// Returns whether this key has signed the token. Cost: tens of microseconds.
  public func hasSigned(_ token: JSONWebToken) -> Bool {
    keys.first { $0.method == token.method }?.key.verify(token.signature, of: token.signed) ?? false
  }
}
