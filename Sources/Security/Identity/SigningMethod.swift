public import KeelsonPrimitives

/// A JWT signing algorithm (RFC 7518, section 3; RFC 8037).
public struct SigningMethod: Hashable, Sendable {
  enum Family: ByteString, Hashable, Sendable {
    case rsa = "RS"
    case pss = "PS"
    case ecdsa = "ES"
    case hmac = "HS"
    case edwards = "EdDSA"
  }

  let family: Family
  /// The size of the digest in bits; 0 for EdDSA, which needs no separate digest.
  let hashBits: Int

  public static let names =
    ["RS", "PS", "ES", "HS"].flatMap { family in [256, 384, 512].map { "\(family)\($0)" } }
    + ["EdDSA"]

  /// Looks up an algorithm by its `alg` name. Returns nil if it is unsupported.
  public init?(_ name: ByteString) {
    guard Self.names.lazy.map(ByteString.init).contains(name) else { return nil }
    if name == "EdDSA" {
      (family, hashBits) = (.edwards, 0)
    } else {
      guard let family = Family(rawValue: ByteString(name.prefix(2))),
        let bits = Int(name.dropFirst(2))
      else { return nil }
      (self.family, hashBits) = (family, bits)
    }
  }

  /// The value of the `alg` header.
  public var name: String { hashBits == 0 ? "EdDSA" : "\(family.rawValue)\(hashBits)" }

  /// Whether one secret both signs and verifies.
  public var isSymmetric: Bool { family == .hmac }

  /// The size in bytes of each of `r` and `s` in an ECDSA signature.
  var numberBytes: Int { hashBits == 512 ? 66 : hashBits / 8 }

  /// The size in bits of an ECDSA key's curve.
  var curveBits: Int { hashBits == 512 ? 521 : hashBits }
}
