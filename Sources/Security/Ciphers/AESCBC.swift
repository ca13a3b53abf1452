internal import CKeelsonOpenSSL
package import KeelsonPrimitives

/// AES-CBC with PKCS #7 padding. It does not authenticate: a wrong key yields garbage about once in 256 times.
package struct AESCBC: Sendable {
  private static let blockBytes = 16
  private static let pools = [128, 192, 256].map { CipherContext.Pool("AES-\($0)-CBC") }

  private let key: Bytes

  /// - Parameter key: 16, 24 or 32 bytes.
  package init(key: Bytes) {
    invariant([16, 24, 32].contains(key.count), "an AES key has \(key.count) bytes")
    self.key = key
  }

  /// Returns a random IV and the ciphertext.
  package func sealed(_ plaintext: Bytes) -> Bytes {
    let iv = Bytes.random(count: Self.blockBytes)
    guard let ciphertext = apply(to: plaintext[...], iv: iv, encrypts: true) else {
      fatalError("libcrypto failed to encrypt")
    }
    return iv + ciphertext
  }

  /// Decrypts the result of `sealed`. Returns nil if its length or its padding is invalid.
  package func opened(_ box: ArraySlice<UInt8>) -> Bytes? {
    guard box.count >= 2 * Self.blockBytes else { return nil }
    return apply(
      to: box.dropFirst(Self.blockBytes), iv: Bytes(box.prefix(Self.blockBytes)), encrypts: false)
  }

  private func apply(to input: ArraySlice<UInt8>, iv: Bytes, encrypts: Bool) -> Bytes? {
    var isDone = false
    let output = unsafe Bytes(unsafeUninitializedCapacity: input.count + Self.blockBytes) {
      output, count in
      var (body, end): (Int32, Int32) = (0, 0)
      let start = output.baseAddress
      isDone = unsafe input.withUnsafeBufferPointer { input in
        unsafe Self.pools[key.count / 8 - 2].run(key: key, iv: iv, encrypts: encrypts) { context in
          unsafe EVP_CipherUpdate(context, start, &body, input.baseAddress, Int32(input.count)) == 1
            && EVP_CipherFinal_ex(context, start?.advanced(by: Int(body)), &end) == 1
        }
      }
      count = isDone ? Int(body + end) : 0
    }
    return isDone ? output : nil
  }
}
