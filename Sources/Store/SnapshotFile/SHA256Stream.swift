internal import CKeelsonOpenSSL
package import KeelsonPrimitives

/// An incremental SHA-256 (FIPS 180-4). Cost: about 0.6 ns per byte with SHA instructions, 3 ns without.
@safe
package final class SHA256Stream {
  static let byteCount = 32

  private let context: OpaquePointer

  package init() {
    guard let made = unsafe EVP_MD_CTX_new(), unsafe EVP_DigestInit_ex(made, EVP_sha256(), nil) == 1
    else { fatalError("libcrypto has no SHA-256") }
    unsafe context = made
  }

  deinit { unsafe EVP_MD_CTX_free(context) }

  package func update(_ bytes: Bytes) {
    let result = unsafe bytes.withUnsafeBytes {
      unsafe EVP_DigestUpdate(context, $0.baseAddress, $0.count)
    }
    invariant(result == 1, "libcrypto refused to hash")
  }

  /// Returns the digest. No bytes may be added afterwards.
  package func finish() -> Bytes {
    var hash = Bytes(repeating: 0, count: Self.byteCount)
    let result = unsafe hash.withUnsafeMutableBufferPointer {
      unsafe EVP_DigestFinal_ex(context, $0.baseAddress, nil)
    }
    invariant(result == 1, "libcrypto refused to finish a hash")
    return hash
  }
}
