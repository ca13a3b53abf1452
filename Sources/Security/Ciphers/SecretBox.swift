internal import CKeelsonSodium
package import KeelsonPrimitives

/// NaCl's secretbox: XSalsa20 and Poly1305.
package struct SecretBox: Sendable {
  private static let nonceBytes = 24
  private static let tagBytes = 16
  /// The initialization selects the fastest code for the processor.
  private static let isAvailable = sodium_init() >= 0

  private let key: Bytes

  /// - Parameter key: 32 bytes.
  package init(key: Bytes) {
    invariant(Self.isAvailable, "libsodium cannot be initialized")
    invariant(key.count == 32, "a secretbox key has \(key.count) bytes")
    self.key = key
  }

  /// Returns a random nonce, the tag and the ciphertext.
  package func sealed(_ plaintext: Bytes) -> Bytes {
    let nonce = Bytes.random(count: Self.nonceBytes)
    var box = Bytes(repeating: 0, count: Self.tagBytes + plaintext.count)
    let status = unsafe crypto_secretbox_easy(&box, plaintext, UInt64(plaintext.count), nonce, key)
    invariant(status == 0, "libsodium failed to encrypt")
    return nonce + box
  }

  /// Decrypts the result of `sealed`. Returns nil if it is not authentic.
  package func opened(_ box: ArraySlice<UInt8>) -> Bytes? {
    guard box.count >= Self.nonceBytes + Self.tagBytes else { return nil }
    var plaintext = Bytes(repeating: 0, count: box.count - Self.nonceBytes - Self.tagBytes)
    let isAuthentic = unsafe box.withUnsafeBufferPointer { box in
      guard let nonce = box.baseAddress else { return false }
      return unsafe crypto_secretbox_open_easy(
        &plaintext, nonce + Self.nonceBytes, UInt64(box.count - Self.nonceBytes), nonce, key) == 0
    }
    return isAuthentic ? plaintext : nil
  }
}
