public import KeelsonAPIMachinery
public import KeelsonEncryption
public import KeelsonMVCC
package import KeelsonPrimitives
package import KeelsonSerialization

/// Reads a member's store, and decrypts the values that are encrypted at rest.
///
/// With a configuration, a value that cannot be decrypted is an error, so that no cache or index is built without it. Reads
/// may block on disk I/O and on a KMS plugin, unless they say otherwise.
public struct DecryptingStore: Sendable {
  /// The store with its values as they are stored.
  package let raw: Store
  package let encryption: StorageEncryption
  /// If it is set, objects also get the defaults that they lack. Only records of `raw` may then be passed in.
  package private(set) var defaulter: RecordDefaulter?
  /// If it is set, it keeps records that were decrypted.
  private var clearText: ListCache<Record>?

  public init(_ store: Store, _ encryption: StorageEncryption = StorageEncryption()) {
    (raw, self.encryption) = (store, encryption)
  }

  /// Returns the store as responses, selectors and admission see it.
  package func defaulting(with defaulter: RecordDefaulter) -> DecryptingStore {
    var store = self
    store.defaulter = defaulter
    return store
  }

  /// Returns the store for lists, which decrypts a record only if a cache lacks it.
  package func caching(in cache: ListCache<Record>) -> DecryptingStore {
    var store = self
    store.clearText = cache
    return store
  }

  /// The store for readers that scan many objects for a few fields, or that need them as they were written.
  package var withoutDefaults: DecryptingStore { DecryptingStore(raw, encryption) }

  /// - Parameter mayBlock: whether a KMS plugin may be called. If it must be and may not, this throws.
  public func range(_ operation: RangeOperation, mayBlock: Bool = true) throws(APIError)
    -> RangeResult
  {
    var result: RangeResult
    do throws(StoreError) { result = try raw.range(operation) } catch {
      throw APIError(reading: error)
    }
    if !operation.keysOnly { result.records = try decrypted(result.records, mayBlock: mayBlock) }
    return result
  }

  package func readRecord(_ key: Bytes) throws(APIError) -> StoredRecord? {
    try range(RangeOperation(KeyRange(key))).records.first.map(StoredRecord.init)
  }

  /// Returns the records at `keys`, where a key that ends with a slash is a prefix.
  package func readRecords(at keys: [Bytes]) throws(APIError) -> [StoredRecord] {
    var records: [StoredRecord] = []
    for key in keys { records += try readPage(at: key, limit: 0).records }
    return records
  }

  /// Returns the record at a key, or the first ones below a prefix.
  package func readPage(at key: Bytes, limit: Int) throws(APIError) -> RecordPage {
    var operation = RangeOperation(key.last == UInt8(ascii: "/") ? .prefix(key) : KeyRange(key))
    operation.limit = Int64(limit)
    let found = try range(operation)
    return RecordPage(
      records: found.records.map(StoredRecord.init), hasMore: found.more, revision: found.revision)
  }

  // MARK: Records

  /// Returns this store if the configuration has a rule for the resource at a key prefix. Other resources need no decryption.
  package func covering(_ prefix: Bytes) -> DecryptingStore? {
    encryption.keys?.covers(prefix) == true ? self : nil
  }

  package func decrypted(_ records: [Record], mayBlock: Bool = true) throws(APIError) -> [Record] {
    guard encryption.keys != nil else { return defaulter?.completed(records) ?? records }
    return try records.map { record throws(APIError) in try decrypted(record, mayBlock: mayBlock) }
  }

  package func decrypted(_ record: Record, mayBlock: Bool = true) throws(APIError) -> Record {
    let record = try inClearText(record, mayBlock: mayBlock)
    return defaulter?.completed(record) ?? record
  }

  private func inClearText(_ record: Record, mayBlock: Bool) throws(APIError) -> Record {
    // What a removed key has decrypted must not be served. The generation is read before the keys, so that an entry
    // never has a newer one than its keys.
    let entry = ListCache<Record>.Key(record.revision, variant: encryption.generation)
    guard let keys = encryption.keys, record.mayChange(with: keys) else { return record }
    if let cached = clearText?[entry] { return cached }

    let decrypted = try record.decrypted(with: keys, mayBlock: mayBlock)
    clearText?.insert(decrypted, byteCount: decrypted.byteCount, for: entry)
    return decrypted
  }

  /// Returns whether reading a record includes decoding it, to apply its defaults.
  package func mayLackDefaults(_ record: Record) -> Bool { defaulter?.isComplete(record) == false }

  /// Returns a record in clear text, or nil if that would block or fail. Cheap enough for an event loop.
  package func resident(_ record: Record) -> Record? {
    record.lacksValue ? nil : try? decrypted(record, mayBlock: false)
  }

  /// Returns the stored form of a value. It does not block.
  package func encrypted(_ value: Bytes, at key: Bytes) throws(APIError) -> Bytes {
    if let mismatch = encryption.mismatch { throw .unavailable(mismatch) }
    guard let keys = encryption.keys else { return value }
    do throws(EncryptionError) { return try keys.encrypt(value, at: key) } catch {
      throw .unavailable("\(ByteString(decoding: key)) cannot be encrypted: \(error)")
    }
  }
}

extension Record {
  fileprivate func mayChange(with keys: EncryptionKeys) -> Bool {
    !isTombstone && withValueSpan(keys.mayChange)
  }

  fileprivate func decrypted(with keys: EncryptionKeys, mayBlock: Bool) throws(APIError) -> Record {
    let key = key
    do throws(EncryptionError) {
      return replacing(key: key, value: try keys.decrypt(value, at: key, mayBlock: mayBlock).value)
    } catch { throw APIError(error, reading: key) }
  }
}

extension APIError {
  /// The error of a read that may not block. The caller repeats it on a reader thread.
  package static let needsKMS = unavailable("a KMS plugin must be called")

  package init(_ error: EncryptionError, reading key: Bytes) {
    switch error.kind {
    case .wouldBlock: self = .needsKMS
    case .kmsUnavailable, .kmsRejected:
      self = .unavailable("\(ByteString(decoding: key)) cannot be decrypted: \(error)")
    case .configuration:
      var details = Details()
      let resource = ResourcePattern(key: key)
      (details.group, details.kind) = (resource?.group ?? "", resource?.plural ?? "")
      details.name = ByteString(
        decoding: key.split(separator: UInt8(ascii: "/")).last ?? [])
      self = .undecodable(key, because: error.description, details)
    }
  }
}
