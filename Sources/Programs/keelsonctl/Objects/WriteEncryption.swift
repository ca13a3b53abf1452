internal import Authorization
internal import Encryption
internal import KeelsonClient
internal import Primitives
internal import Serialization

/// Encrypts what a command writes, after checking that the members would use the same key.
///
/// So a command without the configuration writes nothing in clear text, and one with the wrong keys nothing unreadable.
actor WriteEncryption {
  /// What the store says about encryption.
  private enum Cluster {
    /// Nothing: no member serves the Kubernetes API, or this user may not read its keys.
    case unknown
    case record(EncryptionRecord)
  }

  private let client: StoreClient
  private let keys: EncryptionKeys
  private var cluster: Task<Result<Cluster, StoreFailure>, Never>?
  private var checked: Set<ResourcePattern> = []

  init(_ client: StoreClient, _ keys: EncryptionKeys) { (self.client, self.keys) = (client, keys) }

  /// Returns the stored form of a value. One that is encrypted already, as from a backup, stays as it is.
  func encrypted(_ value: Bytes, at key: Bytes) async throws(StoreFailure) -> Bytes {
    guard let resource = ResourcePattern(key: key) else { return value }
    let record = try await record()
    do throws(EncryptionError) {
      if EncryptionKeys.isEncrypted(value.span) {
        try record?.checkWriting(resource, encrypted: value)
        return value
      }
      if !checked.contains(resource) { try record?.checkWriting(resource, with: keys) }
      checked.insert(resource)
      // A long command must go on confirming its KMS key.
      keys.refresh()
      return try keys.encrypt(value, at: key)
    } catch { throw StoreFailure(error.description, isFinal: false) }
  }

  /// Returns what the members encrypt; nil if that is unknown.
  func record() async throws(StoreFailure) -> EncryptionRecord? {
    let reading = cluster ?? Task { [client] in await Self.read(from: client) }
    cluster = reading
    guard case .record(let record) = try await reading.value.get() else { return nil }
    return record
  }

  private static func read(from client: StoreClient) async -> Result<Cluster, StoreFailure> {
    do {
      if let stored = try await client.get(EncryptionRecord.key) {
        return .success(.record(try EncryptionRecord(stored.value)))
      }
      // Members without a configuration leave no record, and read only clear text.
      guard let authority = try await client.get(StoredCA.key) else { return .success(.unknown) }
      if EncryptionKeys.isEncrypted(authority.value.span) {
        return .failure(
          StoreFailure(
            "the members encrypt, but have not recorded their keys: see their logs", isFinal: true))
      }
      return .success(.record(EncryptionRecord(.none)))
    } catch let error as KeelsonError {
      return error.code == .permissionDenied ? .success(.unknown) : .failure(StoreFailure(error))
    } catch { return .failure(StoreFailure("\(error)", isFinal: true)) }
  }
}
