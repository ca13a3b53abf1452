internal import CKeelsonOpenSSL
internal import CKeelsonSodium
package import KeelsonPrimitives

/// Returns the HMAC-SHA256 of a message (RFC 2104). libcrypto's `HMAC` would look up its algorithms in each call, which
/// costs more than hashing a short message.
package func hmacSHA256(key: Bytes, _ message: Bytes) -> Bytes {
  var digest = Bytes(repeating: 0, count: 32)
  var state = crypto_auth_hmacsha256_state()
  unsafe crypto_auth_hmacsha256_init(&state, key, key.count)
  unsafe crypto_auth_hmacsha256_update(&state, message, UInt64(message.count))
  unsafe crypto_auth_hmacsha256_final(&state, &digest)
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
