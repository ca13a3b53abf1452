internal import CKeelsonOpenSSL
internal import KeelsonCertificates
internal import KeelsonPrimitives

/// Encodes and decodes public keys as a DER `SubjectPublicKeyInfo` (RFC 5280, section 4.1.2.7).
enum PublicKeyInformation {
  private static let sequence: UInt8 = 0x30
  private static let integer: UInt8 = 0x02
  private static let bits: UInt8 = 0x03
  private static let identifier: UInt8 = 0x06
  /// `rsaEncryption`, 1.2.840.113549.1.1.1, with the NULL that follows it.
  private static let rsaAlgorithm: Bytes =
    [0x06, 0x09, 0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 0x01, 0x01, 0x01, 0x05, 0x00]
  /// `id-ecPublicKey`, 1.2.840.10045.2.1.
  private static let ellipticAlgorithm: Bytes = [0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x02, 0x01]
  /// The curves by their JWK names, with the size of a coordinate.
  private static let curves: [ByteString: (identifier: Bytes, coordinateBytes: Int)] = [
    "P-256": ([0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x03, 0x01, 0x07], 32),
    "P-384": ([0x2B, 0x81, 0x04, 0x00, 0x22], 48), "P-521": ([0x2B, 0x81, 0x04, 0x00, 0x23], 66),
  ]

  /// Returns the public key of a certificate, a public key or a private key; nil for any other block.
  static func of(_ block: PEMBlock) -> Bytes? {
    let key: OpaquePointer? = unsafe block.bytes.withUnsafeBufferPointer { bytes in
      var start = bytes.baseAddress
      switch block.type {
      case "CERTIFICATE":
        let certificate = unsafe d2i_X509(nil, &start, bytes.count)
        defer { unsafe X509_free(certificate) }
        return unsafe X509_get_pubkey(certificate)
      case "PUBLIC KEY": return unsafe d2i_PUBKEY(nil, &start, bytes.count)
      case "RSA PUBLIC KEY": return unsafe d2i_PublicKey(EVP_PKEY_RSA, nil, &start, bytes.count)
      case "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY":
        return unsafe d2i_AutoPrivateKey(nil, &start, bytes.count)
      default: return nil
      }
    }
    ERR_clear_error()
    guard let key = unsafe key else { return nil }
    defer { unsafe EVP_PKEY_free(key) }
    return unsafe DER.written { unsafe i2d_PUBKEY(key, $0) }
  }

  /// Encodes an RSA key from its big-endian modulus and exponent.
  static func rsa(modulus: Bytes, exponent: Bytes) -> Bytes {
    let key = DER.element(sequence, DER.number(modulus) + DER.number(exponent))
    return DER.element(sequence, DER.element(sequence, rsaAlgorithm) + DER.element(bits, [0] + key))
  }

  /// Encodes an elliptic curve key; nil if the curve is unknown or a coordinate is too long.
  static func elliptic(curve: ByteString, x: Bytes, y: Bytes) -> Bytes? {
    guard let (curve, count) = curves[curve], x.count <= count, y.count <= count else { return nil }
    func padded(_ number: Bytes) -> Bytes {
      Bytes(repeating: 0, count: count - number.count) + number
    }
    let algorithm = DER.element(identifier, ellipticAlgorithm) + DER.element(identifier, curve)
    // The 4 marks an uncompressed point.
    let point: Bytes = [0, 4] + padded(x) + padded(y)
    return DER.element(sequence, DER.element(sequence, algorithm) + DER.element(bits, point))
  }

  /// Returns the modulus and exponent of an RSA key; nil for any other key.
  static func rsaNumbers(_ information: Bytes) -> (modulus: Bytes, exponent: Bytes)? {
    var outer = DERReader(information)
    guard var fields = outer.enter(sequence), fields.skip(), let content = fields.read(bits) else {
      return nil
    }
    let key = Bytes(information[content].dropFirst())
    var reader = DERReader(key)
    guard var numbers = reader.enter(sequence), let modulus = numbers.read(integer),
      let exponent = numbers.read(integer)
    else { return nil }
    return (Bytes(key[modulus].drop { $0 == 0 }), Bytes(key[exponent].drop { $0 == 0 }))
  }
}
