internal import COpenSSL
package import Primitives

/// Returns the SHA-256 digest (FIPS 180-4) of `bytes`.
package func sha256(_ bytes: Bytes) -> Bytes {
  var digest = Bytes(repeating: 0, count: 32)
  let result = unsafe EVP_Digest(bytes, bytes.count, &digest, nil, EVP_sha256(), nil)
  invariant(result == 1, "libcrypto failed to compute a SHA-256 digest")
  return digest
}
