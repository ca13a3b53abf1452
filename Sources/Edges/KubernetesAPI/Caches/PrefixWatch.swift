internal import MVCC
internal import Primitives
internal import Serialization

/// The keys of objects that change, for whoever asks for them: one thread at a time.
final class PrefixWatch: Sendable {
  private let stream: WatchStream

  /// Bytes of changes that are taken at once.
  private static let bytesMax = 1 << 20

  /// Hears of every change from now on.
  /// - Parameter prefixes: what the keys begin with that matter.
  /// - Parameter onReady: called on any thread when there may be changes; again only after `next` had none.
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

  /// The keys that have changed since the last call, each once; not all of them if they are many. It may wait for the
  /// engine.
  /// - Throws: if changes are lost.
  func next() throws(StoreFailure) -> [Bytes] {
    var seen: Set<Bytes> = []
    return try nextEvents().map(\.record.key).filter { seen.insert($0).inserted }
  }

  /// The changes since the last call, in their order; not all of them if they are many. It may wait for the engine.
  /// - Throws: if changes are lost.
  func nextEvents() throws(StoreFailure) -> [WatchEvent] {
    var isReading = false
    while true {
      switch stream.next(maxBytes: Self.bytesMax) {
      case .none: return []
      case .progress: continue
      case .events(_, _, let events, _): return events
      case .canceled(_, _, _, let reason): throw StoreFailure(reason, isFinal: false)
      case .needsHistory:
        // Nothing has come of the last read: more is told when it is there.
        if isReading { return [] }
        isReading = true
        stream.readHistory()
      }
    }
  }

  /// Passes over all that has changed, for whoever looks at the store anyway: the next change is told of again.
  /// - Throws: if changes are lost.
  func discardPending() throws(StoreFailure) { while try !nextEvents().isEmpty {} }

  /// Hears of nothing more.
  func close() { stream.close() }
}
