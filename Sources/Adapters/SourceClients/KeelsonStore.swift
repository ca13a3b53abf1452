package import KeelsonAPIMachinery
package import KeelsonClient
package import KeelsonEncryption
package import KeelsonPrimitives
internal import KeelsonRecovery
package import KeelsonRegistry
package import KeelsonSerialization
package import KeelsonStoredObjects

/// Adapts a `StoreClient` to the object store protocols. It decrypts what it reads, and encrypts what it writes.
/// Callers see objects under `/registry/`, whatever `--etcd-prefix` is.
package struct KeelsonStore: WritableObjectStore {
  package let client: StoreClient
  package let keys: EncryptionKeys
  package let writing: WriteEncryption
  /// Whether `keys` may include some that the API server has retired, as for a recovery.
  package var mayHaveRetiredKeys = false

  package init(_ client: StoreClient, _ keys: EncryptionKeys) {
    (self.client, self.keys, writing) = (client, keys, WriteEncryption(client, keys))
  }

  /// Returns the key to use with `client`.
  package func stored(_ key: Bytes) -> Bytes { keys.prefix.stored(key) }

  package func readable(_ record: KeyValue) -> StoredRecord { keys.readable(StoredRecord(record)) }

  package func record(_ key: Bytes, revision: Revision) async throws(StoreFailure) -> StoredRecord?
  {
    do throws(KeelsonError) {
      return try await client.get(stored(key), revision: revision).map(readable)
    } catch {
      throw StoreFailure(error)
    }
  }

  package func records(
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

  package func records(at keys: [Bytes]) async throws(StoreFailure) -> [StoredRecord] {
    var records: [StoredRecord] = []
    var rest = keys[...]
    var reads = Self.readsMax
    while !rest.isEmpty {
      let part = rest.prefix(reads).map(stored)
      var transaction = Transaction()
      transaction.success = part.map { key in
        .range(RangeRequest(key.last == UInt8(ascii: "/") ? .prefix(key) : .key(key)))
      }
      let response: TransactionResponse
      do throws(KeelsonError) { response = try await client.commit(transaction) } catch {
        if error.message == Self.tooManyOperations, part.count > 1 {
          reads = part.count / 2
          continue
        }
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
      rest = rest.dropFirst(part.count)
    }
    return records
  }

  package func deniesReading(_ key: Bytes) async -> Bool {
    do throws(KeelsonError) { _ = try await client.get(stored(key), revision: .zero) } catch {
      return error.code == .permissionDenied
    }
    return false
  }

  /// The etcd API does not tell a server's limit, so a user who has raised it raises the client's too.
  package var transactionBytes: Int { client.configuration.maxRequestBytes }

  package func transactionOperations(upTo count: Int, probing key: Bytes) async throws(StoreFailure)
    -> Int
  {
    var probe = Transaction()
    probe.conditions = Array(repeating: .modified(stored(key), .equal, .zero), count: count)
    while probe.conditions.count > 1 {
      do throws(KeelsonError) {
        _ = try await client.commit(probe)
        break
      } catch {
        guard error.message == Self.tooManyOperations else { throw StoreFailure(error) }
        probe.conditions.removeLast()
      }
    }
    return probe.conditions.count
  }

  package func grantLease(seconds: Int64) async -> LeaseID? {
    try? await client.grantLease(seconds: seconds).lease
  }

  package func checkWriting(_ value: Bytes, at key: Bytes) async throws(StoreFailure) {
    _ = try await writing.encrypted(value, at: key)
    if mayHaveRetiredKeys { try await writing.checkWritingKeyIsInUse(at: key) }
  }

  /// The etcd API tells a server's `--max-txn-ops` only through this error.
  private static let tooManyOperations = "etcdserver: too many operations in txn request"

  /// The most reads per transaction, below the default of `--max-txn-ops`.
  private static let readsMax = 100

  /// The default timeout is for small requests.
  private var batchTimeout: Timeout {
    .after(max(client.configuration.requestTimeout ?? .zero, .seconds(60)))
  }

  private func transaction(_ changes: RecordTransaction) async throws(StoreFailure) -> Transaction {
    var transaction = Transaction()
    transaction.purpose = changes.isEssential ? .essential : nil
    transaction.conditions = changes.conditions.map { key, state in
      switch state {
      case .changed(let revision): .modified(stored(key), .equal, revision)
      case .holding(let value): .value(stored(key), .equal, value)
      }
    }
    for (key, value) in changes.writes {
      if let value {
        var put = PutRequest(stored(key), try await writing.encrypted(value, at: key))
        put.lease = changes.lease
        transaction.success.append(.put(put))
      } else {
        transaction.success.append(.delete(DeleteRequest(.key(stored(key)))))
      }
    }
    transaction.failure = changes.conditions.prefix(1).map {
      .range(RangeRequest(.key(stored($0.key))))
    }
    return transaction
  }

  package func budgetError(of changes: RecordTransaction) async throws(StoreFailure) -> APIError? {
    let batch = try await transaction(changes)
    do throws(KeelsonError) {
      let message = try await client.budgetRefusal(of: batch, timeout: batchTimeout)
      return message.map { APIError(403, "Forbidden", ByteString($0)) }
    } catch {
      // etcd has no budgets, and no budget will refuse a user who may not write at all.
      if error.code == .unimplemented || error.code == .permissionDenied { return nil }
      throw StoreFailure(error)
    }
  }

  /// The default of etcd's `--max-txn-ops`.
  private static let etcdOperationsMax = 128

  package func commit(_ changes: RecordTransaction) async throws(StoreFailure) -> WriteOutcome {
    let transaction = try await transaction(changes)
    let response: TransactionResponse
    if changes.isBatch {
      // Several writes in one of etcd's transactions would share a revision (ADR 24).
      let fits = changes.writes.count == 1 && changes.conditions.count <= Self.etcdOperationsMax
      response = try await commit(batch: transaction, fitsTransaction: fits)
    } else {
      response = try await commit(plain: transaction)
    }
    if response.succeeded { return .written(response.header.revision) }
    guard case .range(let found)? = response.results.first else {
      throw StoreFailure("the server's transaction response is incomplete", isFinal: true)
    }
    return .conflict(found.records.first.map(readable))
  }

  package func commit(ifSpace changes: RecordTransaction) async throws(StoreFailure)
    -> WriteOutcome?
  {
    do throws(StoreFailure) { return try await commit(changes) } catch {
      // The etcd API tells its errors apart by their texts.
      let refusals: [ByteString] = [
        "etcdserver: mvcc: database space exceeded", "etcdserver: too many requests: ",
      ]
      if refusals.contains(where: { error.message.hasPrefix($0) }) { return nil }
      throw error
    }
  }

  private func commit(plain: Transaction) async throws(StoreFailure) -> TransactionResponse {
    do throws(KeelsonError) { return try await client.commit(plain) } catch {
      throw StoreFailure(error)
    }
  }

  private func commit(batch: Transaction, fitsTransaction: Bool) async throws(StoreFailure)
    -> TransactionResponse
  {
    do throws(KeelsonError) {
      return try await client.commit(batch: batch, timeout: batchTimeout)
    } catch {
      if error.code == .unimplemented {
        if fitsTransaction { return try await commit(plain: batch) }
        var failure = StoreFailure(
          "the server has no atomic batches: it is etcd, or an earlier release of Keelson; "
            + "apply --partial writes one object after another",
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

extension StoredRecord {
  package init(_ record: KeyValue) {
    self.init(key: record.key, value: record.value, modRevision: record.modRevision)
  }
}

extension StoreFailure {
  /// Converts a client error. A rejected request affects only one object, while any other failure is final.
  package init(_ error: KeelsonError) {
    let isRefusal = [.invalidArgument, .resourceExhausted, .unknown].contains(error.code)
    self.init(ByteString(error.message), isFinal: !isRefusal)
    isRequestTooLarge = error.isRequestTooLarge
    cause = error
  }
}
