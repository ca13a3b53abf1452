internal import CKeelsonOpenSSL
internal import KeelsonPrimitives
internal import Synchronization

/// Wraps a libcrypto `EVP_CIPHER_CTX`. `@unchecked Sendable`: a `Pool` lends it to one thread at a time.
@safe
final class CipherContext: @unchecked Sendable {
  let pointer: OpaquePointer?

  private init(_ algorithm: String) {
    unsafe pointer = EVP_CIPHER_CTX_new()
    let cipher = unsafe EVP_CIPHER_fetch(nil, algorithm, nil)
    defer { unsafe EVP_CIPHER_free(cipher) }
    let isReady = unsafe pointer != nil && EVP_CipherInit_ex(pointer, cipher, nil, nil, nil, 1) == 1
    invariant(isReady, "libcrypto lacks \(algorithm)")
  }

  deinit { unsafe EVP_CIPHER_CTX_free(pointer) }

  /// Reuses the contexts of one algorithm, because creating one costs more than decrypting a typical object. It holds at most
  /// one for each thread.
  final class Pool: Sendable {
    private let algorithm: String
    private let idle = Mutex<[CipherContext]>([])

    init(_ algorithm: String) { self.algorithm = algorithm }

    /// Calls `body` with a context that is set up for a key and an IV, and returns whether both succeeded.
    func run(
      key: Bytes, iv: UnsafePointer<UInt8>?, encrypts: Bool, _ body: (OpaquePointer?) -> Bool
    ) -> Bool {
      let context = idle.withLock { $0.popLast() } ?? CipherContext(algorithm)
      defer { idle.withLock { $0.append(context) } }
      if unsafe EVP_CipherInit_ex(context.pointer, nil, nil, key, iv, encrypts ? 1 : 0) == 1,
        unsafe body(context.pointer)
      {
        return true
      }
      ERR_clear_error()
      return false
    }
  }
}
