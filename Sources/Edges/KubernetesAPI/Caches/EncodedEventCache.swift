internal import APIMachinery
internal import DequeModule
internal import Encoding
internal import MVCC
internal import Primitives
internal import Serialization
internal import Synchronization

/// The last changes as they were written for a watch, so that of a thousand watches of one kind the first one writes them.
final class EncodedEventCache: Sendable {
  /// A change in one form. There are few of each: a change is told of one object.
  private struct Event {
    var kind: ChangeKind
    var apiVersion: String
    /// By which definition a webhook has converted the object; nil: none has.
    var crdRevision: String?
    var form: ResponseFormat
    /// Whether it says the columns of a table.
    var hasColumns: Bool
    var bytes: Bytes
  }

  private struct State {
    var events: [SubRevision: [Event]] = [:]
    /// The keys of `events`, oldest first.
    var order: Deque<SubRevision> = []
    var byteCount = 0
  }

  /// Changes that are kept, and their bytes: those that many watches are told of at about the same time.
  private static let changesMax = 256
  private static let bytesMax = 16 * 1024 * 1024

  private let state = Mutex(State())

  /// A change in the writer's form.
  /// - Parameter isFirst: whether it is the first one of its watch.
  /// - Parameter record: the object, which is asked for if nobody has written the change yet.
  func encoded(
    _ kind: ChangeKind, _ revision: SubRevision, _ writer: ResponseEncoder, isFirst: Bool,
    _ record: () -> StoredRecord
  ) throws(APIError) -> Bytes {
    let hasColumns = isFirst && writer.form.shape.isTable
    let crdRevision = writer.type.conversion?.revision
    let cached = state.withLock { state in
      state.events[revision]?.first {
        $0.kind == kind && $0.hasColumns == hasColumns && $0.apiVersion == writer.apiVersion
          && $0.crdRevision == crdRevision && $0.form == writer.form
      }?.bytes
    }
    if let cached { return cached }
    var bytes: Bytes = []
    try writer.appendEvent(kind, record(), isFirst: isFirst, to: &bytes)
    let event = Event(
      kind: kind, apiVersion: writer.apiVersion, crdRevision: crdRevision, form: writer.form,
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
