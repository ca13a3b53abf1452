internal import MVCC
internal import Primitives
internal import Serialization
internal import Synchronization

/// Tells whether what was read of some objects still holds: a watch notes that one of them has changed, so that whoever
/// asks looks at a number and no more.
final class WatchInvalidator: Sendable {
  private let watches: WatchHub
  private let prefixes: [Bytes]
  /// How many changes there were, and how many of them count.
  private let changes = Atomic<UInt64>(1)
  private let validCount = Atomic<UInt64>(0)
  /// One at a time reads the objects; nil: no watch tells of changes yet.
  private let watch = Mutex<PrefixWatch?>(nil)

  /// - Parameter prefixes: what the keys of the objects begin with.
  init(_ watches: WatchHub, below prefixes: [Bytes]) {
    self.watches = watches
    self.prefixes = prefixes
  }

  /// Whether nothing has changed since the objects were read. Cheap enough for an event loop.
  var isUpToDate: Bool {
    validCount.load(ordering: .acquiring) == changes.load(ordering: .sequentiallyConsistent)
  }

  /// Has the objects read again. Any thread.
  func noteChange() { changes.add(1, ordering: .sequentiallyConsistent) }

  /// Reads the objects if they have changed. It may take long, and wait for the engine.
  /// - Returns: false if no watch can be had: then they have to be read each time.
  @discardableResult
  func refresh<Failure: Error>(_ read: () throws(Failure) -> Void) throws(Failure) -> Bool {
    try watch.withLock { (watch) throws(Failure) in
      if isUpToDate { return true }
      watch = follow(watch)
      // What changes from here on is read next time.
      let count = changes.load(ordering: .sequentiallyConsistent)
      try read()
      if watch != nil { validCount.store(count, ordering: .releasing) }
      return watch != nil
    }
  }

  /// A watch that tells of the next change: the former one as long as it goes on; nil if there can be none.
  private func follow(_ previous: PrefixWatch?) -> PrefixWatch? {
    if let previous, isReady(previous) { return previous }
    let new = try? PrefixWatch(watches, below: prefixes) { [weak self] in self?.noteChange() }
    guard let new, isReady(new) else { return nil }
    return new
  }

  /// Passes over changes that are about to be read; false if the watch has ended.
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
