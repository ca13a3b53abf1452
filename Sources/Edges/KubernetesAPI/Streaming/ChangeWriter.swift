internal import APIMachinery
internal import Encoding
internal import MVCC
internal import Primitives
internal import Requests
internal import Serialization

/// Writes changes of the store as those who watch objects want to hear of them.
struct ChangeWriter {
  private(set) var writer: ResponseEncoder
  /// Whether a change has been told: of tables only the first one says the columns.
  var hasTold = false
  /// Set if the watch starts before the oldest readable revision. It fails only if it would show a change from that
  /// time, so that a quiet watch can resume.
  var expired: (start: Revision, oldestReadable: Revision)?
  private let version: String
  private let selector: ObjectSelector
  private let events: SharedEvents

  /// Changes from this length on are sent as they are, so that a thousand watches share their bytes; shorter ones are
  /// gathered.
  private static let sharedBytes = 16_384

  /// - Parameter events: changes that other watches have told.
  init(
    _ type: ResourceType, version: String, form: ResponseFormat, selector: ObjectSelector,
    _ events: SharedEvents
  ) {
    writer = ResponseEncoder(type, version: version, form: form)
    self.version = version
    self.selector = selector
    self.events = events
  }

  /// Changes in the watch's form, in order.
  /// - Throws: if the store no longer knows what was there before a change.
  mutating func pieces(_ changes: [WatchEvent]) throws(APIError) -> [Bytes] {
    // Tables say how old objects are.
    if writer.form.shape.isTable {
      writer = ResponseEncoder(writer.type, version: version, form: writer.form)
    }
    var pieces: [Bytes] = []
    var gathered: Bytes = []
    for change in changes {
      guard let (kind, record) = try meaning(of: change) else { continue }
      if let expired, change.revision.main <= expired.oldestReadable {
        throw .expiredWatch(expired.start, oldest: expired.oldestReadable)
      }
      let event = try events.encoded(kind, change.revision, writer, isFirst: !hasTold) {
        // What is gone is told as it was, at the revision at which it went.
        var object = StoredRecord(record)
        object.modRevision = change.revision.main
        return object
      }
      hasTold = true
      if event.count < Self.sharedBytes {
        // The only one is not copied.
        if gathered.isEmpty { gathered = event } else { gathered += event }
        continue
      }
      if !gathered.isEmpty { pieces.append(gathered) }
      gathered = []
      pieces.append(event)
    }
    if !gathered.isEmpty { pieces.append(gathered) }
    return pieces
  }

  /// What a change means to whoever watches: an object that no longer has the labels asked for is gone.
  private func meaning(
    of change: WatchEvent
  ) throws(APIError) -> (kind: ChangeKind, record: Record)? {
    let new = change.record.isTombstone ? nil : change.record
    let isMeant = new.map(self.isMeant) ?? false
    guard let previous = change.previous else {
      if change.record.version == 1 { return new.flatMap { isMeant ? (.added, $0) : nil } }
      // What was there before is compacted.
      guard isMeant, selector.isEverything, let new else {
        throw .expiredWatch(change.revision.main, oldest: change.revision.main)
      }
      return (.modified, new)
    }
    let wasMeant = self.isMeant(previous)
    if isMeant, let new { return (wasMeant ? .modified : .added, new) }
    return wasMeant ? (.deleted, previous) : nil
  }

  private func isMeant(_ record: Record) -> Bool {
    selector.isEverything || selector.matches(StoredRecord(record))
  }

  /// Appends an object that there is already.
  mutating func append(_ record: StoredRecord, to output: inout Bytes) throws(APIError) {
    guard selector.matches(record) else { return }
    try writer.appendEvent(.added, record, isFirst: !hasTold, to: &output)
    hasTold = true
  }
}

/// The objects that there are, as a watch begins with them.
struct InitialPieces: ResponseChunks {
  var source: RecordSource
  var changes: ChangeWriter
  /// Whether the client wants to hear where they end.
  var hasEnd: Bool

  mutating func appendNext(to piece: inout Bytes) throws(APIError) -> ResponseProgress {
    for _ in 0..<PieceSize.chunksPerTurn where piece.count < PieceSize.bytes {
      guard let chunk = try source.next() else { return .unconverted }
      for record in chunk.records { try changes.append(StoredRecord(record), to: &piece) }
      guard chunk.isLast else { continue }
      if hasEnd {
        changes.writer.appendBookmark(
          revision: source.revision, marksInitialEvents: true, to: &piece)
      }
      return .complete
    }
    return piece.isEmpty ? .pending : .partial
  }

  func ending(with error: APIError) -> Bytes? {
    var event: Bytes = []
    changes.writer.appendError(error, to: &event)
    return event
  }
}
