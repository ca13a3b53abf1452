internal import CKeelsonOpenSSL
internal import KeelsonPrimitives

/// The public key of a certificate or a request. Two are equal if they are the same key.
public struct PublicKey: Hashable, Sendable {
  public enum Algorithm: Hashable, Sendable {
    case rsa(bits: Int)
    /// `isNISTCurve` is whether the curve is P-256, P-384 or P-521.
    case ecdsa(isNISTCurve: Bool)
    case ed25519
    case other
  }

  public let algorithm: Algorithm
  private let der: Bytes

  init(_ key: OpaquePointer?) {
    guard let key = unsafe key else {
      (algorithm, der) = (.other, [])
      return
    }
    der = unsafe DER.written { unsafe i2d_PUBKEY(key, $0) }

    switch unsafe EVP_PKEY_get_base_id(key) {
    case EVP_PKEY_RSA: algorithm = unsafe .rsa(bits: Int(EVP_PKEY_get_bits(key)))
    case EVP_PKEY_ED25519: algorithm = .ed25519
    case EVP_PKEY_EC:
      var name = [CChar](repeating: 0, count: 64)
      unsafe EVP_PKEY_get_group_name(key, &name, name.count, nil)
      let curves = [NID_X9_62_prime256v1, NID_secp384r1, NID_secp521r1]
      algorithm = .ecdsa(isNISTCurve: unsafe curves.contains(OBJ_sn2nid(name)))
    default: algorithm = .other
    }
  }
}
