internal import KeelsonAPIMachinery
internal import KeelsonControllers
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Watches all objects, and selects the changes that a controller needs to reconcile.
///
/// Most changes are irrelevant, and cost only a look at the key and a few bytes of the value.
struct ControllerChangeFeed {
  private let changes: PrefixWatch
  private let store: DecryptingStore
  /// The revision up to which `next` has returned all changes.
  private(set) var revision: Revision

  /// The maximum number of event batches, of a few hundred events each, that one call reads.
  private static let pullsMax = 64
  /// The approximate maximum number of keys that one call returns.
  private static let keysMax = 2_000

  /// - Parameter onReady: called on any thread when events may be available, and not again until the watch is drained.
  init(
    _ store: DecryptingStore, _ watches: WatchHub, onReady: @escaping @Sendable () -> Void
  ) throws(StoreFailure) {
    changes = try PrefixWatch(
      watches, below: [Bytes(ResourceType.root.utf8)], onReady: onReady)
    revision = changes.startRevision
    self.store = store
  }

  /// Returns the next batch of distinct changed keys that concern a controller. May block on disk I/O.
  /// - Throws: if events were lost, or the store cannot be read.
  mutating func next(for controllers: ObjectControllers) throws(StoreFailure) -> [Bytes] {
    var keys: [Bytes] = []
    var seen: Set<Bytes> = []
    for _ in 0..<Self.pullsMax where keys.count < Self.keysMax {
      let events = try changes.nextEvents()
      guard let last = events.last else { break }
      // A batch consists of whole transactions.
      revision = last.record.revision.main
      for event in events {
        let key = event.record.key
        if seen.contains(key) { continue }
        if controllers.concerns(key, { value(of: event.record) }) {
          seen.insert(key)
          keys.append(key)
        }
      }
    }
    return keys
  }

  private func value(of record: Record) -> Bytes? {
    record.isTombstone ? nil : ((try? store.decrypted(record)) ?? record).value
  }

  func close() { changes.close() }
}
