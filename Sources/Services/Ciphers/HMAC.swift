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

  /// Returns unpredictable bytes, for keys and nonces.
  package static func random(count: Int) -> Bytes {
    var bytes = Bytes(repeating: 0, count: count)
    invariant(unsafe RAND_bytes(&bytes, Int32(count)) == 1, "libcrypto has no random numbers")
    return bytes
  }
}
