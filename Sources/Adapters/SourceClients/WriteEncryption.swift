internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonClient
package import KeelsonEncryption
package import KeelsonPrimitives
package import KeelsonSerialization

/// Encrypts what a command writes, after checking that the members would use the same key.
///
/// So a command without the configuration writes nothing in clear text, and one with the wrong keys nothing unreadable.
package actor WriteEncryption {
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
  private var samples: [ResourcePattern: Task<StoreFailure?, Never>] = [:]
  private var keyChecks: [ResourcePattern: StoreFailure?] = [:]

  private static let sampledRecords: Int64 = 8
  /// The size of a resource up to which its newest values are sampled too. etcd loads all to sort.
  private static let sortedRecordsMax: Int64 = 10_000

  init(_ client: StoreClient, _ keys: EncryptionKeys) { (self.client, self.keys) = (client, keys) }

  /// Returns the stored form of a value. One that is encrypted already, as from a backup, stays as it is.
  package func encrypted(_ value: Bytes, at key: Bytes) async throws(StoreFailure) -> Bytes {
    guard let resource = ResourcePattern(key: key) else { return value }
    let stored = keys.prefix.stored(key)
    // The members know nothing about the objects and apply sets under another prefix.
    let isReadByMembers = stored == key && StoragePrefix.standard.owns(key)
    let record = isReadByMembers ? try await record() : nil
    do throws(EncryptionError) {
      if EncryptionKeys.isEncrypted(value.span) {
        try record?.checkWriting(resource, encrypted: value)
        return value
      }
      if !checked.contains(resource) { try record?.checkWriting(resource, with: keys) }
      checked.insert(resource)
    } catch { throw StoreFailure(error.description, isFinal: false) }

    // A kube-apiserver records its keys nowhere, so only its values show that it encrypts.
    if key.starts(with: ResourceType.root.utf8), record == nil || !keys.covers(stored) {
      let sample = samples[resource] ?? Task { await self.mismatch(in: resource, beside: key) }
      samples[resource] = sample
      if let failure = await sample.value { throw failure }
    }

    // A long command must go on confirming its KMS key.
    keys.refresh()
    do throws(EncryptionError) { return try keys.encrypt(value, at: stored) } catch {
      throw StoreFailure(error.description, isFinal: false)
    }
  }

  /// Throws if nothing shows that a kube-apiserver has the key that writes. A recovery needs old keys,
  /// so its configuration is often not the API server's, and one unreadable value fails every list.
  func checkWritingKeyIsInUse(at key: Bytes) async throws(StoreFailure) {
    guard keys.covers(keys.prefix.stored(key)), let resource = ResourcePattern(key: key) else {
      return
    }
    if !keyChecks.keys.contains(resource) {
      keyChecks[resource] = .some(try await unusedKey(in: resource, beside: key))
    }
    if case let failure?? = keyChecks[resource] { throw failure }
  }

  private func unusedKey(in resource: ResourcePattern, beside key: Bytes)
    async throws(StoreFailure) -> StoreFailure?
  {
    if keys.prefix.stored(key) == key, try await record() != nil { return nil }
    // Every kube-apiserver registers its groups. Without one, no other program needs the key.
    let groups = ResourceType.builtIn("apiservices").prefix()
    if try await sampleIfPermitted(of: groups)?.isEmpty == true { return nil }

    var found: [KeyValue] = []
    for prefix in Self.prefixes(of: resource, beside: key) {
      found += try await sampleIfPermitted(of: prefix) ?? []
    }
    // The deleted object may have been the only one. Then a single key must be trusted.
    if found.isEmpty, keys.encrypts(keys.prefix.stored(key)), !keys.oldKeyNames.isEmpty {
      return StoreFailure(
        "no stored \(resource) show which key kube-apiserver has: create one through it, "
          + "or add --skip-key-check if the first key is its present one",
        isFinal: false)
    }
    guard let newest = found.max(by: { $0.modRevision < $1.modRevision }),
      !found.contains(where: { (try? keys.decrypt($0.value, at: $0.key))?.isOfFirstKey == true })
    else { return nil }
    return StoreFailure(
      "kube-apiserver has written \(resource) with \(EncryptionKeys.keyName(of: newest.value)), "
        + "and may lack the first key of --encryption-provider-config: put its present key "
        + "first, or add --skip-key-check if it is",
      isFinal: false)
  }

  /// Returns an error if a sample of a resource has encrypted values, and `keys` decrypt none.
  private func mismatch(in resource: ResourcePattern, beside key: Bytes) async -> StoreFailure? {
    for prefix in Self.prefixes(of: resource, beside: key) {
      let found: [KeyValue]?
      do throws(StoreFailure) { found = try await sampleIfPermitted(of: prefix) } catch {
        return error
      }
      guard let found else { continue }
      let encrypted = found.filter {
        EncryptionKeys.keyName(of: $0.value) != EncryptionKeys.clearText
      }
      guard let last = encrypted.last,
        encrypted.allSatisfy({ (try? keys.decrypt($0.value, at: $0.key)) == nil })
      else { return nil }
      return StoreFailure(
        "the stored \(resource) are encrypted with \(EncryptionKeys.keyName(of: last.value)): "
          + "pass the API server's --encryption-provider-config", isFinal: false)
    }
    return nil
  }

  /// Returns the prefix of a whole resource, and that of a key's namespace.
  private static func prefixes(of resource: ResourcePattern, beside key: Bytes) -> [Bytes] {
    let all =
      ResourceTable.kubernetes.type(ofKey: key)?.prefix()
      ?? Bytes("\(ResourceType.root)\(resource.group)/\(resource.plural)/".utf8)
    return [all, Bytes(key[...(key.lastIndex(of: UInt8(ascii: "/")) ?? 0)])]
  }

  private func sampleIfPermitted(of prefix: Bytes) async throws(StoreFailure) -> [KeyValue]? {
    do throws(KeelsonError) { return try await sample(of: keys.prefix.stored(prefix)) } catch {
      if error.code == .permissionDenied { return nil }
      throw StoreFailure(error)
    }
  }

  /// Returns the first values, and the newest, because encryption may have been enabled recently.
  private func sample(of prefix: Bytes) async throws(KeelsonError) -> [KeyValue] {
    var request = RangeRequest(.prefix(prefix))
    request.limit = Self.sampledRecords
    let first = try await client.range(request)
    guard first.hasMore, first.count <= Self.sortedRecordsMax else { return first.records }
    (request.sortTarget, request.sortOrder) = (.modified, .descending)
    return first.records + (try await client.range(request).records)
  }

  /// Returns what the members encrypt; nil if that is unknown.
  package func record() async throws(StoreFailure) -> EncryptionRecord? {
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
