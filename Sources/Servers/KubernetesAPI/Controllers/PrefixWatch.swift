internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// A polled watch on key prefixes. Only one thread may poll it at a time.
final class PrefixWatch: Sendable {
  private let stream: WatchStream
  /// The revision after which all events are reported.
  let startRevision: Revision

  /// The maximum size in bytes of one batch of events.
  private static let bytesMax = 1 << 20

  /// Starts watching at the current revision.
  /// - Parameter onReady: called on any thread when events may be available, and not again until a poll has returned
  ///   none.
  init(
    _ watches: WatchHub, below prefixes: [Bytes], onReady: @escaping @Sendable () -> Void
  ) throws(StoreFailure) {
    stream = watches.openStream(onReady: onReady)
    var start = Revision.zero
    for prefix in prefixes {
      switch stream.create(WatchRequest(.prefix(prefix))) {
      case .created(_, let revision): start = revision
      case .refused(let reason, _):
        stream.close()
        throw StoreFailure(ByteString(reason), isFinal: false)
      }
    }
    startRevision = start
  }

  /// Returns the next batch of events, in order. May block on disk I/O.
  /// - Throws: if events were lost.
  func nextEvents() throws(StoreFailure) -> [WatchEvent] {
    var isReading = false
    while true {
      switch stream.next(maxBytes: Self.bytesMax) {
      case .none: return []
      case .progress: continue
      case .events(_, _, let events, _): return events
      case .canceled(_, _, _, let reason): throw StoreFailure(ByteString(reason), isFinal: false)
      case .needsHistory:
        // The last history read yielded nothing. `onReady` reports further events.
        if isReading { return [] }
        isReading = true
        stream.readHistory()
      }
    }
  }

  func close() { stream.close() }
}
