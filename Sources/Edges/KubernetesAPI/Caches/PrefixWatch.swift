internal import MVCC
internal import Primitives
internal import Serialization

/// A polled watch on key prefixes. Only one thread may poll it at a time.
final class PrefixWatch: Sendable {
  private let stream: WatchStream

  /// The size of one batch of events.
  private static let bytesMax = 1 << 20

  /// Starts watching at the current revision.
  /// - Parameter onReady: called on any thread when events may be available, and not again until a poll has returned
  ///   none.
  init(
    _ watches: WatchHub, below prefixes: [Bytes], onReady: @escaping @Sendable () -> Void
  ) throws(StoreFailure) {
    stream = watches.openStream(onReady: onReady)
    for prefix in prefixes {
      if case .refused(let reason, _) = stream.create(WatchRequest(.prefix(prefix))) {
        stream.close()
        throw StoreFailure(reason, isFinal: false)
      }
    }
  }

  /// Returns the distinct keys of the next batch of events. May block on the engine.
  /// - Throws: if events were lost.
  func next() throws(StoreFailure) -> [Bytes] {
    var seen: Set<Bytes> = []
    return try nextEvents().map(\.record.key).filter { seen.insert($0).inserted }
  }

  /// Returns the next batch of events, in order. May block on the engine.
  /// - Throws: if events were lost.
  func nextEvents() throws(StoreFailure) -> [WatchEvent] {
    var isReading = false
    while true {
      switch stream.next(maxBytes: Self.bytesMax) {
      case .none: return []
      case .progress: continue
      case .events(_, _, let events, _): return events
      case .canceled(_, _, _, let reason): throw StoreFailure(reason, isFinal: false)
      case .needsHistory:
        // The last history read yielded nothing. `onReady` reports further events.
        if isReading { return [] }
        isReading = true
        stream.readHistory()
      }
    }
  }

  /// Discards all pending events, so that the next one calls `onReady` again.
  /// - Throws: if events were lost.
  func discardPending() throws(StoreFailure) { while try !nextEvents().isEmpty {} }

  func close() { stream.close() }
}
