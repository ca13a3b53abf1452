public import KeelsonPrimitives

/// A JWT in compact serialization (RFC 7515, section 7.1). Its contents are untrusted until the signature is verified.
public struct JSONWebToken: Sendable {
  /// The `alg` header.
  public let method: SigningMethod
  /// The `kid` header, if any.
  public let keyID: ByteString?
  /// The payload, as JSON.
  public let claims: Bytes
  /// The bytes that are signed.
  let signed: Bytes
  let signature: Bytes

  /// Parses a token; nil if it is malformed, exceeds `bytesMax`, or has an unknown algorithm or a `crit` header.
  public init?(_ token: Bytes, bytesMax: Int = IdentityLimits.signedTokenBytes) {
    guard token.count <= bytesMax else { return nil }
    let parts = token.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    guard parts.count == 3, let header = Base64.urlDecoded(parts[0]).flatMap(Self.members),
      let method = header["alg"]?.string.flatMap(SigningMethod.init), header["crit"] == nil,
      let claims = Base64.urlDecoded(parts[1]), let signature = Base64.urlDecoded(parts[2])
    else { return nil }
    self.method = method
    keyID = header["kid"]?.string
    self.claims = claims
    self.signature = signature
    signed = Bytes(token[..<parts[1].endIndex])
  }

  /// Parses a header or the claims. Returns nil unless they are a JSON object with unique keys.
  static func members(_ json: Bytes) -> [ByteString: RawJSON]? {
    RawJSON(json, depthMax: 17)?.members
  }

  /// Returns a signed token with this JSON header and these claims.
  static func make(
    header: ByteString, claims: Bytes, by key: SigningKey
  ) throws(IdentityError) -> Bytes {
    let dot = UInt8(ascii: ".")
    let signed = Base64.urlEncoded(Bytes(header.utf8)) + [dot] + Base64.urlEncoded(claims)
    return signed + [dot] + Base64.urlEncoded(try key.sign(signed))
  }
}
