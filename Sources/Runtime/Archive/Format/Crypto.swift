internal import COpenSSL
package import Primitives

/// Returns the HMAC-SHA256 of a message (RFC 2104).
package func hmacSHA256(key: Bytes, _ message: Bytes) -> Bytes {
  var digest = Bytes(repeating: 0, count: 32)
  let isMade =
    unsafe HMAC(EVP_sha256(), key, Int32(key.count), message, message.count, &digest, nil) != nil
  invariant(isMade, "libcrypto failed to compute an HMAC")
  return digest
}

extension [UInt8] {
  /// Two lower-case hexadecimal digits for each byte.
  package var hexadecimal: String { map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined() }
}

/// AES-256-GCM (NIST SP 800-38D) with 12-byte nonces.
struct AESGCM {
  static let tagBytes = 16

  let key: Bytes
  let associatedData: Bytes

  /// Encrypts `bytes` in place, and appends the tag.
  func seal(_ bytes: inout Bytes, nonce: Bytes) {
    var tag = Bytes(repeating: 0, count: Self.tagBytes)
    let isSealed = apply(to: &bytes, nonce: nonce, tag: &tag, encrypts: true)
    invariant(isSealed, "libcrypto failed to encrypt")
    bytes += tag
  }

  /// Removes the tag and decrypts `bytes` in place. Returns false if they are not authentic.
  func open(_ bytes: inout Bytes, nonce: Bytes) -> Bool {
    guard bytes.count >= Self.tagBytes else { return false }
    var tag = Bytes(bytes.suffix(Self.tagBytes))
    bytes.removeLast(Self.tagBytes)
    return apply(to: &bytes, nonce: nonce, tag: &tag, encrypts: false)
  }

  private func apply(to bytes: inout Bytes, nonce: Bytes, tag: inout Bytes, encrypts: Bool) -> Bool
  {
    guard let context = unsafe EVP_CIPHER_CTX_new() else { return false }
    defer { unsafe EVP_CIPHER_CTX_free(context) }
    var count: Int32 = 0
    let tagBytes = Int32(Self.tagBytes)
    return unsafe bytes.withUnsafeMutableBufferPointer { data in
      unsafe EVP_CipherInit_ex(context, EVP_aes_256_gcm(), nil, key, nonce, encrypts ? 1 : 0) == 1
        && EVP_CipherUpdate(context, nil, &count, associatedData, Int32(associatedData.count)) == 1
        && EVP_CipherUpdate(context, data.baseAddress, &count, data.baseAddress, Int32(data.count))
          == 1
        && (encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_SET_TAG, tagBytes, &tag) == 1)
        && EVP_CipherFinal_ex(context, data.baseAddress, &count) == 1
        && (!encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_GET_TAG, tagBytes, &tag) == 1)
    }
  }
}
