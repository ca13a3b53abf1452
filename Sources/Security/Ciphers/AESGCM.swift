internal import CKeelsonOpenSSL
package import KeelsonPrimitives

/// AES-GCM (NIST SP 800-38D) with 12-byte nonces.
package struct AESGCM: Sendable {
  package static let nonceBytes = 12
  package static let tagBytes = 16
  private static let pools = [128, 192, 256].map { CipherContext.Pool("AES-\($0)-GCM") }

  private let key: Bytes
  private let associatedData: Bytes

  /// - Parameter key: 16, 24 or 32 bytes.
  package init(key: Bytes, associatedData: Bytes) {
    invariant([16, 24, 32].contains(key.count), "an AES key has \(key.count) bytes")
    (self.key, self.associatedData) = (key, associatedData)
  }

  /// Encrypts `bytes` in place, and appends the tag.
  package func seal(_ bytes: inout Bytes, nonce: Bytes) {
    var tag = Bytes(repeating: 0, count: Self.tagBytes)
    let isSealed = apply(to: &bytes, nonce: nonce, tag: &tag, encrypts: true)
    invariant(isSealed, "libcrypto failed to encrypt")
    bytes += tag
  }

  /// Removes the tag and decrypts `bytes` in place. Returns false if they are not authentic.
  package func open(_ bytes: inout Bytes, nonce: Bytes) -> Bool {
    guard bytes.count >= Self.tagBytes else { return false }
    var tag = Bytes(bytes.suffix(Self.tagBytes))
    bytes.removeLast(Self.tagBytes)
    return apply(to: &bytes, nonce: nonce, tag: &tag, encrypts: false)
  }

  /// Returns a random nonce, the ciphertext and the tag.
  package func sealed(_ plaintext: Bytes) -> Bytes {
    var (nonce, bytes) = (Bytes.random(count: Self.nonceBytes), plaintext)
    seal(&bytes, nonce: nonce)
    nonce += bytes
    return nonce
  }

  /// Decrypts the result of `sealed`. Returns nil if it is not authentic.
  package func opened(_ box: ArraySlice<UInt8>) -> Bytes? {
    var bytes = Bytes(box.dropFirst(Self.nonceBytes))
    return open(&bytes, nonce: Bytes(box.prefix(Self.nonceBytes))) ? bytes : nil
  }

  private func apply(to bytes: inout Bytes, nonce: Bytes, tag: inout Bytes, encrypts: Bool) -> Bool
  {
    invariant(nonce.count == Self.nonceBytes, "a nonce has \(nonce.count) bytes")
    var count: Int32 = 0
    let tagBytes = Int32(Self.tagBytes)
    return unsafe bytes.withUnsafeMutableBufferPointer { data in
      let (start, length) = (data.baseAddress, Int32(data.count))
      return unsafe Self.pools[key.count / 8 - 2].run(key: key, iv: nonce, encrypts: encrypts) {
        context in
        unsafe EVP_CipherUpdate(context, nil, &count, associatedData, Int32(associatedData.count))
          == 1
          && EVP_CipherUpdate(context, start, &count, start, length) == 1
          && (encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_SET_TAG, tagBytes, &tag) == 1)
          && EVP_CipherFinal_ex(context, start, &count) == 1
          && (!encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_GET_TAG, tagBytes, &tag) == 1)
      }
    }
  }
}
