public import KeelsonPrimitives
internal import Synchronization

/// Counts the changes to keys with certain prefixes, so that a cache of those keys can be validated without reading the
/// store.
public final class ChangeCounter: Sendable {
  private let prefixes: [Bytes]
  /// The common prefix of all `prefixes`. Together with the byte after it, it rules out most keys cheaply.
  private let start: Bytes
  private let nextBytes: [UInt8?]
  private let changes = Atomic<Int64>(0)

  init(_ prefixes: [Bytes]) {
    self.prefixes = prefixes
    var start = prefixes.first ?? []
    for prefix in prefixes { while !prefix.starts(with: start) { start.removeLast() } }
    self.start = start
    nextBytes = prefixes.map { $0.dropFirst(start.count).first }
  }

  /// The number of changes. It increases before any change becomes visible, and sometimes spuriously. Lock-free.
  public var count: Int64 { changes.load(ordering: .acquiring) }

  /// Increments the count unconditionally, for an operation that may have changed any key.
  func add() { changes.add(1, ordering: .releasing) }

  /// Counts a new record if its key has one of the prefixes.
  func note(_ record: Record) {
    let isFollowed = unsafe record.withKey { key in
      guard unsafe key.begins(with: start) else { return false }
      let next = unsafe key.count > start.count ? key[start.count] : nil
      for index in nextBytes.indices where nextBytes[index] == nil || nextBytes[index] == next {
        if unsafe key.begins(with: prefixes[index]) { return true }
      }
      return false
    }
    if isFollowed { add() }
  }
}

extension Store {
  /// Registers a counter of changes to keys with the given prefixes, for the lifetime of the store. Every write checks
  /// the prefixes, so keep them few.
  public func countChanges(below prefixes: [Bytes]) -> ChangeCounter {
    let counter = ChangeCounter(prefixes)
    state.withLock { $0.counters.append(counter) }
    return counter
  }
}
