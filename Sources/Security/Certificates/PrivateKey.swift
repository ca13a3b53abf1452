internal import CKeelsonOpenSSL
internal import Glibc
internal import KeelsonDescriptors
package import KeelsonPrimitives

/// Wraps a libcrypto `EVP_PKEY`.
@safe
package final class PrivateKey {
  let pointer: OpaquePointer

  /// Generates a P-256 key.
  convenience init() throws(CertificateError) {
    try unsafe self.init(generating: EVP_PKEY_EC) {
      unsafe EVP_PKEY_CTX_set_ec_paramgen_curve_nid($0, NID_X9_62_prime256v1)
    }
  }

  /// Generates an RSA key.
  package convenience init(rsaBits: Int32) throws(CertificateError) {
    try unsafe self.init(generating: EVP_PKEY_RSA) {
      unsafe EVP_PKEY_CTX_set_rsa_keygen_bits($0, rsaBits)
    }
  }

  private init(generating type: Int32, configure: (OpaquePointer) -> Int32) throws(CertificateError)
  {
    let context = unsafe EVP_PKEY_CTX_new_id(type, nil)
    defer { unsafe EVP_PKEY_CTX_free(context) }
    var key: OpaquePointer?
    guard let context = unsafe context, unsafe EVP_PKEY_keygen_init(context) == 1,
      unsafe configure(context) == 1, unsafe EVP_PKEY_keygen(context, &key) == 1,
      let key = unsafe key
    else { throw CertificateError("no key can be made: \(LibraryError.last)") }
    unsafe pointer = key
  }

  /// Creates the Ed25519 key of 32 secret bytes.
  init(seed: Bytes) throws(CertificateError) {
    guard let key = unsafe EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nil, seed, seed.count)
    else {
      throw CertificateError("no key can be made: \(LibraryError.last)")
    }
    unsafe pointer = key
  }

  init(pem: Bytes) throws(CertificateError) {
    let key = unsafe PEMText.read(pem) { bio in
      // Without this callback, libcrypto would prompt for a passphrase on the terminal.
      unsafe PEM_read_bio_PrivateKey(bio, nil, { _, _, _, _ in 0 }, nil)
    }
    guard let key = unsafe key else {
      throw CertificateError("there is no private key without a password in it")
    }
    unsafe pointer = key
  }

  deinit { unsafe EVP_PKEY_free(pointer) }

  package var pem: Bytes {
    unsafe PEMText.write { bio in
      unsafe PEM_write_bio_PKCS8PrivateKey(bio, pointer, nil, nil, 0, nil, nil)
    }
  }
}

/// Converts a PEM private key to the form `EC PRIVATE KEY` or `RSA PRIVATE KEY`. Other keys are returned unchanged.
package func traditionalForm(ofKey pem: Bytes) -> Bytes {
  guard let key = try? PrivateKey(pem: pem) else { return pem }
  defer { ERR_clear_error() }
  let converted = unsafe PEMText.write { bio in
    unsafe PEM_write_bio_PrivateKey_traditional(bio, key.pointer, nil, nil, 0, nil, nil)
  }
  return converted.isEmpty ? pem : converted
}

/// Runs libcrypto's PEM functions on memory buffers.
package enum PEMText {
  package static func read<Result>(_ text: Bytes, _ body: (OpaquePointer?) -> Result?) -> Result? {
    unsafe text.withUnsafeBytes { bytes in
      let bio = unsafe BIO_new_mem_buf(bytes.baseAddress, Int32(clamping: bytes.count))
      defer {
        unsafe BIO_free(bio)
        ERR_clear_error()
      }
      return unsafe bio == nil ? nil : body(bio)
    }
  }

  static func write(_ body: (OpaquePointer?) -> Int32) -> Bytes {
    let bio = unsafe BIO_new(BIO_s_mem())
    defer { unsafe BIO_free(bio) }
    guard unsafe body(bio) == 1 else { return [] }
    var result = Bytes(repeating: 0, count: unsafe BIO_ctrl_pending(bio))
    let count = unsafe result.withUnsafeMutableBytes { bytes in
      unsafe BIO_read(bio, bytes.baseAddress, Int32(clamping: bytes.count))
    }
    return Bytes(result.prefix(max(0, Int(count))))
  }
}

package enum BinaryFile {
  package static func contents(of path: String) throws(CertificateError) -> Bytes {
    if let contents = Descriptor.contents(of: path, bytesMax: .max) { return contents }
    throw CertificateError("\(path) can't be read: \(unsafe String(cString: strerror(errno)))")
  }
}

/// Returns and clears libcrypto's pending error.
enum LibraryError {
  static var last: String {
    let code = ERR_get_error()
    ERR_clear_error()
    var text = [CChar](repeating: 0, count: 256)
    unsafe ERR_error_string_n(code, &text, text.count)
    return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}
