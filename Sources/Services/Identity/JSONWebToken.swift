public import Primitives

/// A JWT in compact serialization (RFC 7515, section 7.1). Its contents are untrusted until the signature is verified.
public struct JSONWebToken: Sendable {
  /// The `alg` header.
  public let method: SigningMethod
  /// The `kid` header, if any.
  public let keyID: String?
  /// The payload, as JSON.
  public let claims: Bytes
  /// The bytes that are signed.
  let signed: Bytes
  let signature: Bytes

  /// Returns nil if the token is malformed, is longer than `bytesMax`, or has an unknown algorithm or a `crit` header.
  public init?(_ token: Bytes, bytesMax: Int = IdentityLimits.signedTokenBytes) {
    guard token.count <= bytesMax else { return nil }
    let parts = token.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    guard parts.count == 3, let header = Base64URL.decode(parts[0]).flatMap(FlatJSON.init),
      let method = header.text("alg").flatMap(SigningMethod.init), !header.contains("crit"),
      let claims = Base64URL.decode(parts[1]), let signature = Base64URL.decode(parts[2])
    else { return nil }
    self.method = method
    keyID = header.text("kid")
    self.claims = claims
    self.signature = signature
    signed = Bytes(token[..<parts[1].endIndex])
  }

  /// Signs claims.
  /// - Parameter header: as JSON.
  static func make(
    header: String, claims: Bytes, by key: SigningKey
  ) throws(IdentityError) -> Bytes {
    let dot = UInt8(ascii: ".")
    let signed = Base64URL.encode(Bytes(header.utf8)) + [dot] + Base64URL.encode(claims)
    return signed + [dot] + Base64URL.encode(try key.sign(signed))
  }
}
