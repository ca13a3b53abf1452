internal import DequeModule
package import KeelsonAPIMachinery
package import KeelsonEncoding
internal import KeelsonLinuxEnvironment
package import KeelsonPrimitives
package import KeelsonSerialization
internal import Synchronization

/// Caches recently encoded watch events, so that the watches of a resource encode each event only once.
package final class EncodedEventCache: Sendable {
  /// A watch event, encoded in one API version and format.
  private struct Event {
    var kind: ChangeKind
    var apiVersion: ByteString
    /// Identifies the CRD with which a custom resource was pruned, defaulted and converted.
    var specDigest: Bytes
    var form: ResponseFormat
    /// Whether the event includes a Table's column definitions.
    var hasColumns: Bool
    var bytes: Bytes
  }

  private struct State {
    var events: [SubRevision: [Event]] = [:]
    /// The keys of `events`, oldest first.
    var order: Deque<SubRevision> = []
    var byteCount = 0
  }

  /// The maximum number of cached events. Few are needed, because watches deliver an event at about the same time.
  private static let changesMax = 256
  private static let bytesMax = min(16 << 20, ResourceLimits.present.budgetBytes / 32)

  private let state = Mutex(State())
  /// Whether the records of recent events match selectors.
  package let matches = ResultCache<Bool>(countMax: 4_096)

  package init() {}

  package var byteCount: Int { state.withLock { $0.byteCount } }

  /// Returns an event in the format of `writer`.
  /// - Parameter isFirst: whether this is the first event of its watch.
  /// - Parameter record: evaluated only on a cache miss.
  package func encoded(
    _ kind: ChangeKind, _ revision: SubRevision, _ writer: ResponseEncoder, isFirst: Bool,
    _ record: () -> StoredRecord
  ) throws(APIError) -> Bytes {
    let hasColumns = isFirst && writer.form.shape.isTable
    let specDigest = writer.type.specDigest
    let cached = state.withLock { state in
      state.events[revision]?.first {
        $0.kind == kind && $0.hasColumns == hasColumns && $0.apiVersion == writer.apiVersion
          && $0.specDigest == specDigest && $0.form == writer.form
      }?.bytes
    }
    if let cached { return cached }
    var bytes: Bytes = []
    try writer.appendEvent(kind, record(), isFirst: isFirst, to: &bytes)
    let event = Event(
      kind: kind, apiVersion: writer.apiVersion, specDigest: specDigest, form: writer.form,
      hasColumns: hasColumns, bytes: bytes)
    state.withLock { Self.insert(event, of: revision, in: &$0) }
    return bytes
  }

  private static func insert(_ event: Event, of revision: SubRevision, in state: inout State) {
    if state.events[revision] == nil { state.order.append(revision) }
    state.events[revision, default: []].append(event)
    state.byteCount += event.bytes.count
    while state.events.count > changesMax || state.byteCount > bytesMax {
      let evicted = state.order.removeFirst()
      let oldest = state.events.removeValue(forKey: evicted) ?? []
      for event in oldest { state.byteCount -= event.bytes.count }
    }
  }
}
