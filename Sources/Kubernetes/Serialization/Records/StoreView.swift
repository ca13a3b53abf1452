public import APIMachinery
public import Primitives

/// What controllers see of the store: its records, as new as the changes that they are told of or newer.
///
/// A read that cannot be answered must fail, and not look like an empty store: what is missing there counts as deleted.
public protocol StoreView {
  /// The kinds that are known, with those of all stored definitions.
  var kinds: ResourceTable { get }

  /// The record of a key; nil if there is none.
  func record(_ key: Bytes) throws(StoreFailure) -> StoredRecord?

  /// A part of the records whose keys begin with `prefix`, in the order of the keys.
  /// - Parameter key: the first key that is meant.
  /// - Parameter limit: how many records are wanted at most.
  func records(
    prefix: Bytes, from key: Bytes, limit: Int
  ) throws(StoreFailure) -> RecordPage

  /// The keys that begin with `prefix`, and when each was changed last, in the order of the keys.
  func lastChanges(
    below prefix: Bytes
  ) throws(StoreFailure) -> [(key: Bytes, revision: Revision)]

  /// How many keys begin with `prefix`.
  func count(below prefix: Bytes) throws(StoreFailure) -> Int
}

extension StoreView {
  public func count(below prefix: Bytes) throws(StoreFailure) -> Int {
    try lastChanges(below: prefix).count
  }

  public func lastChanges(
    below prefix: Bytes
  ) throws(StoreFailure) -> [(key: Bytes, revision: Revision)] {
    try records(below: prefix).map { ($0.key, $0.modRevision) }
  }

  /// All records whose keys begin with a prefix.
  public func records(below prefix: Bytes) throws(StoreFailure) -> [StoredRecord] {
    var found: [StoredRecord] = []
    var key = prefix
    while true {
      let page = try records(prefix: prefix, from: key, limit: 1_000)
      found += page.records
      guard page.hasMore, let last = page.records.last else { return found }
      key = last.key + [0]
    }
  }
}

/// Bounds how many records one step of a long scan reads.
public protocol ReadBudget {
  /// How many more records may be read; zero ends the step.
  var room: Int { get }
  mutating func spend(_ records: Int)
}
