internal import MVCC
internal import Primitives

/// The count and the highest mod revision of the records in a range, to detect whether the range has changed.
///
/// It queries the store, because a watch reports a change later than readers see it, and so could miss an acknowledged
/// write.
struct RangeFingerprint: Sendable {
  private let keys: KeyRange
  private var revision = Revision.zero
  private var count: Int64 = 0

  /// Creates the fingerprint of an empty range.
  init(_ keys: KeyRange) { self.keys = keys }

  /// Reads the range and updates the fingerprint. May block on the engine.
  mutating func read(from store: Store) throws(StoreError) -> [Record] {
    let found = try store.range(RangeOperation(keys))
    revision = found.records.map(\.revision.main).max() ?? .zero
    count = found.count
    return found.records
  }

  /// Returns whether the range is unchanged. Cost: O(number of records), in memory.
  func areCurrent(in store: Store) -> Bool {
    var newer = RangeOperation(keys)
    newer.keysOnly = true
    newer.limit = 1
    newer.minModRevision = revision.next
    guard let found = try? store.range(newer) else { return false }
    return found.records.isEmpty && found.count == count
  }
}
