internal import Encryption
internal import KeelsonClient
internal import ObjectClient
internal import Primitives
internal import Registry
internal import Serialization

/// Adapts a `StoreClient` to the object store protocols. It decrypts what it reads, and encrypts what it writes.
/// Callers see objects under `/registry/`, whatever `--etcd-prefix` is.
struct KeelsonStore: WritableObjectStore {
  let client: StoreClient
  let keys: EncryptionKeys
  let writing: WriteEncryption

  init(_ client: StoreClient, _ keys: EncryptionKeys) {
    (self.client, self.keys, writing) = (client, keys, WriteEncryption(client, keys))
  }

  /// Returns the key to use with `client`.
  func stored(_ key: Bytes) -> Bytes { keys.prefix.stored(key) }

  func readable(_ record: KeyValue) -> StoredRecord { keys.readable(StoredRecord(record)) }

  func record(_ key: Bytes, revision: Revision) async throws(StoreFailure) -> StoredRecord? {
    do throws(KeelsonError) {
      return try await client.get(stored(key), revision: revision).map(readable)
    } catch {
      throw StoreFailure(error)
    }
  }

  func records(
    prefix: Bytes, from key: Bytes, limit: Int, revision: Revision
  ) async throws(StoreFailure) -> RecordPage {
    var keys = KeySelection.prefix(stored(prefix))
    keys.key = stored(key)
    var request = RangeRequest(keys, revision: revision)
    request.limit = Int64(limit)
    do throws(KeelsonError) {
      let response = try await client.range(request)
      return RecordPage(
        records: response.records.map(readable), hasMore: response.hasMore,
        // The header of a later page has the newest revision, but paging must stay at the first page's.
        revision: revision == .zero ? response.header.revision : revision)
    } catch {
      throw StoreFailure(error)
    }
  }

  func records(at keys: [Bytes]) async throws(StoreFailure) -> [StoredRecord] {
    var records: [StoredRecord] = []
    for start in stride(from: 0, to: keys.count, by: Self.readsMax) {
      let part = keys[start..<min(keys.count, start + Self.readsMax)].map(stored)
      var transaction = Transaction()
      transaction.success = part.map { key in
        .range(RangeRequest(key.last == UInt8(ascii: "/") ? .prefix(key) : .key(key)))
      }
      let response: TransactionResponse
      do throws(KeelsonError) { response = try await client.commit(transaction) } catch {
        var failure = StoreFailure(error)
        if error.code == .permissionDenied {
          let names = part.map { String(decoding: $0, as: UTF8.self) }
          failure.message +=
            "; admission needs read access to: \(names.joined(separator: " "))"
        }
        throw failure
      }
      for case .range(let found) in response.results {
        records += found.records.map(readable)
      }
    }
    return records
  }

  /// The etcd API does not tell a server's limit, so a user who has raised it raises the client's too.
  var transactionBytes: Int { client.configuration.maxRequestBytes }

  func checkWriting(_ value: Bytes, at key: Bytes) async throws(StoreFailure) {
    _ = try await writing.encrypted(value, at: key)
  }

  /// The number of reads per transaction, below the default of `--max-txn-ops`.
  private static let readsMax = 100

  func commit(_ changes: RecordTransaction) async throws(StoreFailure) -> WriteOutcome {
    var transaction = Transaction()
    transaction.conditions = changes.conditions.map { key, state in
      switch state {
      case .changed(let revision): .modified(stored(key), .equal, revision)
      case .holding(let value): .value(stored(key), .equal, value)
      }
    }
    for (key, value) in changes.writes {
      if let value {
        transaction.success.append(
          .put(PutRequest(stored(key), try await writing.encrypted(value, at: key))))
      } else {
        transaction.success.append(.delete(DeleteRequest(.key(stored(key)))))
      }
    }
    transaction.failure = changes.conditions.prefix(1).map {
      .range(RangeRequest(.key(stored($0.key))))
    }
    let response: TransactionResponse
    if changes.isBatch {
      response = try await commit(batch: transaction)
    } else {
      do throws(KeelsonError) { response = try await client.commit(transaction) } catch {
        throw StoreFailure(error)
      }
    }
    if response.succeeded { return .written(response.header.revision) }
    guard case .range(let found)? = response.results.first else {
      throw StoreFailure("the server's transaction response is incomplete", isFinal: true)
    }
    return .conflict(found.records.first.map(readable))
  }

  private func commit(batch: Transaction) async throws(StoreFailure) -> TransactionResponse {
    // The default timeout is for small requests.
    let timeout = max(client.configuration.requestTimeout ?? .zero, .seconds(60))
    do throws(KeelsonError) {
      return try await client.commit(batch: batch, timeout: .after(timeout))
    } catch {
      if error.code == .unimplemented {
        var failure = StoreFailure(
          "the server has no atomic batches: it is etcd, or an earlier release of Keelson",
          isFinal: true)
        // Whatever needs a batch is more than such a server takes in one request.
        failure.isRequestTooLarge = true
        throw failure
      }
      let outcome = error.outcome == .unknown ? "; either everything or nothing was written" : ""
      var failure = StoreFailure(ByteString(error.message + outcome), isFinal: true)
      failure.isRequestTooLarge = error.isRequestTooLarge
      throw failure
    }
  }
}

extension KeelsonStore {
  /// Reads and decodes the value of a key, and returns it with its mod revision; nil if the key does not exist.
  func content<Content>(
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

extension StoredRecord {
  init(_ record: KeyValue) {
    self.init(key: record.key, value: record.value, modRevision: record.modRevision)
  }
}

extension StoreFailure {
  /// Converts a client error. A rejected request affects only one object, while any other failure is final.
  init(_ error: KeelsonError) {
    let isRefusal = [.invalidArgument, .resourceExhausted, .unknown].contains(error.code)
    self.init(ByteString(error.message), isFinal: !isRefusal)
    isRequestTooLarge = error.isRequestTooLarge
  }
}
