package import KeelsonCommandRuntime
internal import KeelsonEncryption
package import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonSourceClients

extension KeelsonStore {
  /// Reads and decodes the value of a key, and returns it with its mod revision; nil if the key does not exist.
  package func content<Content>(
    at key: Bytes, _ read: (Bytes) -> Content?
  ) async throws(Failure) -> (value: Content, revision: Revision)? {
    let found = try await mappingFailure { () async throws(StoreFailure) in
      try await record(key, revision: .zero)
    }
    guard let found else { return nil }
    do throws(EncryptionError) {
      if EncryptionKeys.isEncrypted(found.value.span) {
        _ = try keys.decrypt(found.value, at: stored(key))
      }
    } catch { throw Failure(.error, "\(String(decoding: key, as: UTF8.self)): \(error)") }
    guard let value = read(found.value) else {
      throw Failure(
        .error,
        "the value of \(String(decoding: key, as: UTF8.self)) is damaged: restore it from a backup")
    }
    return (value, found.modRevision)
  }
}
