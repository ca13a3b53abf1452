internal import MVCC
internal import Primitives
internal import Serialization
internal import Synchronization

/// Invalidates a cache through a watch on key prefixes, so that validating the cache only compares two counters.
final class WatchInvalidator: Sendable {
  private let watches: WatchHub
  private let prefixes: [Bytes]
  /// The number of notifications. The cache is valid while `validCount` equals it.
  private let changes = Atomic<UInt64>(1)
  private let validCount = Atomic<UInt64>(0)
  /// Nil while there is no watch. The lock also serializes `refresh`.
  private let watch = Mutex<PrefixWatch?>(nil)

  init(_ watches: WatchHub, below prefixes: [Bytes]) {
    self.watches = watches
    self.prefixes = prefixes
  }

  /// Whether no change was reported since the last `refresh`. Cheap enough for an event loop.
  var isUpToDate: Bool {
    validCount.load(ordering: .acquiring) == changes.load(ordering: .sequentiallyConsistent)
  }

  /// Invalidates the cache. Thread-safe.
  func noteChange() { changes.add(1, ordering: .sequentiallyConsistent) }

  /// Calls `read` if the cache is invalid. May be slow, and block on the engine.
  /// - Returns: false if no watch could be opened, in which case the cache stays invalid.
  @discardableResult
  func refresh<Failure: Error>(_ read: () throws(Failure) -> Void) throws(Failure) -> Bool {
    try watch.withLock { (watch) throws(Failure) in
      if isUpToDate { return true }
      watch = follow(watch)
      // A change after this point invalidates the cache again.
      let count = changes.load(ordering: .sequentiallyConsistent)
      try read()
      if watch != nil { validCount.store(count, ordering: .releasing) }
      return watch != nil
    }
  }

  /// Returns a watch that will report the next change: `previous` if it is still open, or a new one. Nil on failure.
  private func follow(_ previous: PrefixWatch?) -> PrefixWatch? {
    if let previous, isReady(previous) { return previous }
    let new = try? PrefixWatch(watches, below: prefixes) { [weak self] in self?.noteChange() }
    guard let new, isReady(new) else { return nil }
    return new
  }

  /// Discards the events that the coming read covers. Returns false if the watch has ended.
  private func isReady(_ watch: PrefixWatch) -> Bool {
    do throws(StoreFailure) {
      try watch.discardPending()
      return true
    } catch {
      watch.close()
      return false
    }
  }
}
