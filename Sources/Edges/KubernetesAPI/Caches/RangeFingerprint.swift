internal import MVCC
internal import Primitives

/// Which records of a range somebody has read, to tell whether they are still those that are there.
///
/// The store itself is asked. A watch hears of a change a moment after readers see it, and much later where many watch: who
/// went by that would overlook what was acknowledged before.
struct RangeFingerprint: Sendable {
  private let keys: KeyRange
  /// The highest revision at which one of them was written.
  private var revision = Revision.zero
  private var count: Int64 = 0

  /// None were read, which is right as long as there are none.
  init(_ keys: KeyRange) { self.keys = keys }

  /// Reads all that there are now. It may wait for the engine.
  mutating func read(from store: Store) throws(StoreError) -> [Record] {
    let found = try store.range(RangeOperation(keys))
    revision = found.records.map(\.revision.main).max() ?? .zero
    count = found.count
    return found.records
  }

  /// Whether the same records are still there. Cost: O(their number), in memory.
  func areCurrent(in store: Store) -> Bool {
    var newer = RangeOperation(keys)
    newer.keysOnly = true
    newer.limit = 1
    newer.minModRevision = revision.next
    guard let found = try? store.range(newer) else { return false }
    return found.records.isEmpty && found.count == count
  }
}
