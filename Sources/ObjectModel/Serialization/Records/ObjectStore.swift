public import KeelsonDocuments
public import KeelsonPrimitives

/// Asynchronous read access to the stored objects.
public protocol ObjectStore: Sendable {
  /// Returns the record of a key, if it exists.
  /// - Parameter revision: the revision to read at, or zero for the latest.
  func record(_ key: Bytes, revision: Revision) async throws(StoreFailure) -> StoredRecord?

  /// Returns up to `limit` records with a prefix, in key order, starting at `key`.
  /// - Parameter revision: the revision to read at, or zero for the latest.
  func records(
    prefix: Bytes, from key: Bytes, limit: Int, revision: Revision
  ) async throws(StoreFailure) -> RecordPage
}

extension ObjectStore {
  /// Returns the latest record of a key, if it exists.
  public func record(_ key: Bytes) async throws(StoreFailure) -> StoredRecord? {
    try await record(key, revision: .zero)
  }

  /// Visits all records with a prefix in key order, and returns the revision at which it read them.
  /// - Parameter revision: the revision to read at, or zero for the latest.
  @discardableResult
  public func forEach(
    below prefix: Bytes, at revision: Revision = .zero, _ body: (StoredRecord) -> Void
  ) async throws(StoreFailure) -> Revision {
    var pages = RecordPages(self, prefix: prefix, revision: revision)
    while let records = try await pages.next() { records.forEach(body) }
    return pages.revision
  }
}

/// A key-value pair from the store, with its mod revision.
public struct StoredRecord: Hashable, Sendable {
  public var key: Bytes
  public var value: Bytes
  public var modRevision: Revision

  public init(key: Bytes, value: Bytes, modRevision: Revision) {
    self.key = key
    self.value = value
    self.modRevision = modRevision
  }
}

/// One page of a range read.
public struct RecordPage: Sendable {
  /// The records, in key order.
  public var records: [StoredRecord]
  /// Whether the limit truncated the range.
  public var hasMore: Bool
  /// The revision at which the page was read.
  public var revision: Revision

  public init(records: [StoredRecord], hasMore: Bool, revision: Revision) {
    self.records = records
    self.hasMore = hasMore
    self.revision = revision
  }

  /// The key at which the next page starts, or nil if this page is the last one.
  public var nextKey: Bytes? { hasMore ? records.last.map { $0.key + [0] } : nil }
}

/// Reads the records with a prefix page by page, in key order and at one revision.
public struct RecordPages<Store: ObjectStore>: Sendable {
  public static var pageRecords: Int { 500 }

  private let store: Store
  private let prefix: Bytes
  private var nextKey: Bytes?
  /// The revision being read. If none was requested, it is zero until the first page.
  public private(set) var revision: Revision

  public init(_ store: Store, prefix: Bytes, revision: Revision = .zero) {
    self.store = store
    self.prefix = prefix
    self.revision = revision
    nextKey = prefix
  }

  /// Returns the next page, which may be empty, or nil at the end.
  public mutating func next() async throws(StoreFailure) -> [StoredRecord]? {
    guard let key = nextKey else { return nil }
    let page = try await store.records(
      prefix: prefix, from: key, limit: Self.pageRecords, revision: revision)
    revision = page.revision
    nextKey = page.nextKey
    return page.records
  }
}

public struct StoreFailure: Error, Hashable, Sendable {
  public var message: ByteString
  /// Whether other requests would fail too, so that the caller should stop.
  public var isFinal: Bool
  /// Whether the store has refused the request because of its size.
  public var isRequestTooLarge = false
  /// The error of the store's client. Equality ignores it.
  package var cause: (any Error)?

  public init(_ message: ByteString, isFinal: Bool) {
    self.message = message
    self.isFinal = isFinal
  }

  public static func == (one: Self, other: Self) -> Bool {
    one.message == other.message && one.isFinal == other.isFinal
      && one.isRequestTooLarge == other.isRequestTooLarge
  }

  public func hash(into hasher: inout Hasher) { hasher.combine(message) }
}

extension StoredRecord {
  /// Decodes the object of a record, or returns nil if it is unreadable.
  public typealias Reader = @Sendable (StoredRecord) -> Value?
}
