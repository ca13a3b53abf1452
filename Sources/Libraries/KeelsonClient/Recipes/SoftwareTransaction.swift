public import KeelsonPrimitives

/// A software transaction (STM) with optimistic concurrency. All reads use one revision, and writes are buffered and
/// committed together if nothing that was read has changed. Otherwise the transaction is retried.
///
/// Isolation: serializable. A transaction that commits has happened as a whole at the revision of its commit; one that
/// only reads, at the revision of its first read.
public struct SoftwareTransaction: Sendable {
  private enum Write: Sendable {
    case put(Bytes, LeaseID)
    case delete
  }

  private let client: StoreClient
  /// The revision of all reads; zero before the first.
  private var snapshot = Revision.zero
  /// The read set. A nil value records that the key was absent.
  private var reads: [Bytes: KeyValue?] = [:]
  private var ranges: [KeySelection: [KeyValue]] = [:]
  private var writes: [Bytes: Write] = [:]
  /// Whether the snapshot revision was compacted during the transaction.
  private var isTooOld = false

  fileprivate init(_ client: StoreClient) { self.client = client }

  /// Returns the value of a key, including this transaction's own writes; nil if the key does not exist.
  public mutating func get(_ key: some BytesConvertible) async throws(KeelsonError) -> Bytes? {
    let key = key.storedBytes
    switch writes[key] {
    case .put(let value, _): return value
    case .delete: return nil
    case nil: break
    }
    if let known = reads[key] { return known?.value }
    let record = try await read(RangeRequest(.key(key))).first
    reads[key] = .some(record)
    return record?.value
  }

  /// Returns the keys and values of a range in key order, including this transaction's own writes.
  ///
  /// Each key found adds a condition to the commit, and a server allows 128 conditions by default.
  public mutating func range(
    _ keys: KeySelection
  ) async throws(KeelsonError) -> [(key: Bytes, value: Bytes)] {
    let records: [KeyValue]
    if let known = ranges[keys] {
      records = known
    } else {
      records = try await read(RangeRequest(keys))
      ranges[keys] = records
    }
    var values = Dictionary(
      records.map { ($0.key, $0.value) }, uniquingKeysWith: { _, later in later })
    for (key, write) in writes where keys.contains(key) {
      if case .put(let value, _) = write { values[key] = value } else { values[key] = nil }
    }
    return values.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { ($0.key, $0.value) }
  }

  /// Writes a key, when the transaction commits.
  public mutating func put(
    _ key: some BytesConvertible, _ value: some BytesConvertible, lease: LeaseID = .none
  ) { writes[key.storedBytes] = .put(value.storedBytes, lease) }

  /// Deletes a key, when the transaction commits.
  public mutating func delete(_ key: some BytesConvertible) { writes[key.storedBytes] = .delete }

  private mutating func read(_ request: RangeRequest) async throws(KeelsonError) -> [KeyValue] {
    var request = request
    request.revision = snapshot
    do throws(KeelsonError) {
      let response = try await client.range(request)
      if snapshot == .zero { snapshot = response.header.revision }
      return response.records
    } catch {
      if error.code == .compacted { isTooOld = true }
      throw error
    }
  }

  /// Whether the transaction failed because its snapshot was compacted.
  fileprivate var mustBeRunAgain: Bool { isTooOld }

  /// Commits the buffered writes. Returns false if a key that was read has changed.
  fileprivate func commit() async throws(KeelsonError) -> Bool {
    if writes.isEmpty { return true }
    var transaction = Transaction()
    for (key, record) in reads.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
      transaction.conditions.append(.modified(key, .equal, record?.modRevision ?? .zero))
    }
    for (keys, records) in ranges {
      // Check that no key in the range was created, modified or deleted since the snapshot.
      transaction.conditions.append(.modified(of: keys, .less, snapshot.next))
      for record in records {
        transaction.conditions.append(.created(record.key, .equal, record.createRevision))
      }
    }
    for (key, write) in writes.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
      switch write {
      case .put(let value, let lease):
        transaction.success.append(.put(PutRequest(key, value, lease: lease)))
      case .delete: transaction.success.append(.delete(DeleteRequest(.key(key))))
      }
    }
    return try await client.commit(transaction).succeeded
  }

  fileprivate static func begun(by client: StoreClient) -> Self { Self(client) }
}

extension StoreClient {
  /// Runs a software transaction until it commits, or its body throws.
  ///
  /// ```swift
  /// try await client.atomically { transaction in
  ///   let count = try await transaction.get("/count").flatMap { Int(String(decoding: $0, as: UTF8.self)) }
  ///   transaction.put("/count", String((count ?? 0) + 1))
  /// }
  /// ```
  /// The body runs once per attempt, so its other side effects must be safe to repeat.
  /// - Parameters:
  ///   - attempts: the maximum number of attempts.
  ///   - body: reads and writes keys through the transaction.
  /// - Throws: the body's error, or `failedPrecondition` after too many attempts. After `unavailable` or
  ///   `deadlineExceeded`, the transaction may have been committed.
  public func atomically<Result>(
    attempts: Int = 1_000, _ body: (inout SoftwareTransaction) async throws -> Result
  ) async throws -> Result {
    for attempt in 1...max(1, attempts) {
      var transaction = SoftwareTransaction.begun(by: self)
      do {
        let result = try await body(&transaction)
        if try await transaction.commit() { return result }
      } catch {
        if !transaction.mustBeRunAgain { throw error }
      }
      try await pause(afterAttempt: attempt)
    }
    throw KeelsonError(
      .failedPrecondition,
      "the transaction was run \(attempts) times, and each time others had changed what it read")
  }
}

extension KeySelection {
  /// Returns whether the selection includes a key.
  fileprivate func contains(_ other: Bytes) -> Bool {
    if rangeEnd.isEmpty { return other == key }
    if other.lexicographicallyPrecedes(key) { return false }
    return rangeEnd == [0] || other.lexicographicallyPrecedes(rangeEnd)
  }
}
