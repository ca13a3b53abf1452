public import KeelsonAPIMachinery
public import KeelsonPrimitives

/// The controllers' synchronous view of the store. It is at least as new as the changes that they have been notified
/// of.
///
/// A failed read must throw and not look like an empty store, because controllers treat a missing object as deleted.
public protocol StoreView {
  /// The built-in resources, and those of all stored CRDs.
  var kinds: ResourceTable { get }

  func record(_ key: Bytes) throws(StoreFailure) -> StoredRecord?

  /// Returns up to `limit` records with a prefix, in key order, starting at `key`.
  func records(
    prefix: Bytes, from key: Bytes, limit: Int
  ) throws(StoreFailure) -> RecordPage

  /// Returns the keys with a prefix and their mod revisions, in key order.
  func lastChanges(
    below prefix: Bytes
  ) throws(StoreFailure) -> [(key: Bytes, revision: Revision)]

  func count(below prefix: Bytes) throws(StoreFailure) -> Int

  /// Returns the stored size of a namespace's objects, or nil if the store does not count it.
  func storedBytes(in namespace: ByteString) -> Int64?

  /// Returns the key prefixes of all resources that have objects in a namespace, in key order, or
  /// nil if the store cannot tell.
  func resourcePrefixes(in namespace: ByteString) -> [Bytes]?
}

extension StoreView {
  public func storedBytes(in namespace: ByteString) -> Int64? { nil }

  public func resourcePrefixes(in namespace: ByteString) -> [Bytes]? { nil }

  public func count(below prefix: Bytes) throws(StoreFailure) -> Int {
    try lastChanges(below: prefix).count
  }

  public func lastChanges(
    below prefix: Bytes
  ) throws(StoreFailure) -> [(key: Bytes, revision: Revision)] {
    try records(below: prefix).map { ($0.key, $0.modRevision) }
  }

  /// Returns all records with a prefix, reading them in pages.
  public func records(below prefix: Bytes) throws(StoreFailure) -> [StoredRecord] {
    var found: [StoredRecord] = []
    var nextKey: Bytes? = prefix
    while let key = nextKey {
      let page = try records(prefix: prefix, from: key, limit: 1_000)
      found += page.records
      nextKey = page.nextKey
    }
    return found
  }
}

/// Bounds how many records one step of a long scan reads.
public protocol ReadBudget {
  /// The number of records that may still be read. Zero ends the step.
  var room: Int { get }
  mutating func spend(_ records: Int)
}
