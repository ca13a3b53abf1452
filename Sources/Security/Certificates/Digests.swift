internal import CKeelsonOpenSSL
package import KeelsonPrimitives

/// Returns the SHA-256 digest (FIPS 180-4) of `bytes`.
package func sha256(_ bytes: Bytes) -> Bytes { unsafe digest(of: bytes, EVP_sha256()) }

/// Returns the SHA-1 digest of `bytes`. It is not collision-resistant, and only for protocols that prescribe it.
package func sha1(_ bytes: Bytes) -> Bytes { unsafe digest(of: bytes, EVP_sha1()) }

private func digest(of bytes: Bytes, _ algorithm: OpaquePointer?) -> Bytes {
  var digest = Bytes(repeating: 0, count: Int(unsafe EVP_MD_get_size(algorithm)))
  let result = unsafe EVP_Digest(bytes, bytes.count, &digest, nil, algorithm, nil)
  invariant(result == 1, "libcrypto failed to compute a digest")
  return digest
}
