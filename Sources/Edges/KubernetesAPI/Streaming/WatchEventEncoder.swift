internal import APIMachinery
internal import Encoding
internal import MVCC
internal import Primitives
internal import Requests
internal import Serialization

/// Writes changes of the store as those who watch objects want to hear of them.
struct WatchEventEncoder {
  private(set) var writer: ResponseEncoder
  /// Whether a change has been told: of tables only the first one says the columns.
  var hasSentEvent = false
  /// Set if the watch starts before the oldest readable revision. It fails only if it would show a change from that
  /// time, so that a quiet watch can resume.
  var expired: (start: Revision, oldestReadable: Revision)?
  private let version: String
  private let selector: ObjectSelector
  private let events: EncodedEventCache

  /// Changes from this length on are sent as they are, so that a thousand watches share their bytes; shorter ones are
  /// gathered.
  private static let sharedBytes = 16_384

  /// - Parameter events: changes that other watches have told.
  init(
    _ type: ResourceType, version: String, form: ResponseFormat, selector: ObjectSelector,
    _ events: EncodedEventCache
  ) {
    writer = ResponseEncoder(type, version: version, form: form)
    self.version = version
    self.selector = selector
    self.events = events
  }

  /// Changes in the watch's form, in order.
  /// - Throws: if the store no longer knows what was there before a change.
  mutating func chunks(_ changes: [WatchEvent]) throws(APIError) -> [Bytes] {
    // Tables say how old objects are.
    if writer.form.shape.isTable {
      writer = ResponseEncoder(writer.type, version: version, form: writer.form)
    }
    var chunks: [Bytes] = []
    var coalesced: Bytes = []
    for change in changes {
      guard let (kind, record) = try classify(of: change) else { continue }
      if let expired, change.revision.main <= expired.oldestReadable {
        throw .expiredWatch(expired.start, oldest: expired.oldestReadable)
      }
      let event = try events.encoded(kind, change.revision, writer, isFirst: !hasSentEvent) {
        // What is gone is told as it was, at the revision at which it went.
        var object = StoredRecord(record)
        object.modRevision = change.revision.main
        return object
      }
      hasSentEvent = true
      if event.count < Self.sharedBytes {
        // The only one is not copied.
        if coalesced.isEmpty { coalesced = event } else { coalesced += event }
        continue
      }
      if !coalesced.isEmpty { chunks.append(coalesced) }
      coalesced = []
      chunks.append(event)
    }
    if !coalesced.isEmpty { chunks.append(coalesced) }
    return chunks
  }

  /// What a change means to whoever watches: an object that no longer has the labels asked for is gone.
  private func classify(
    of change: WatchEvent
  ) throws(APIError) -> (kind: ChangeKind, record: Record)? {
    let new = change.record.isTombstone ? nil : change.record
    let isSelected = new.map(self.isSelected) ?? false
    guard let previous = change.previous else {
      if change.record.version == 1 { return new.flatMap { isSelected ? (.added, $0) : nil } }
      // What was there before is compacted.
      guard isSelected, selector.isEverything, let new else {
        throw .expiredWatch(change.revision.main, oldest: change.revision.main)
      }
      return (.modified, new)
    }
    let wasSelected = self.isSelected(previous)
    if isSelected, let new { return (wasSelected ? .modified : .added, new) }
    return wasSelected ? (.deleted, previous) : nil
  }

  private func isSelected(_ record: Record) -> Bool {
    selector.isEverything || selector.matches(StoredRecord(record))
  }

  /// Appends an object that there is already.
  mutating func append(_ record: StoredRecord, to output: inout Bytes) throws(APIError) {
    guard selector.matches(record) else { return }
    try writer.appendEvent(.added, record, isFirst: !hasSentEvent, to: &output)
    hasSentEvent = true
  }
}

/// The objects that there are, as a watch begins with them.
struct InitialEventChunks: ResponseChunks {
  var source: RecordSource
  var changes: WatchEventEncoder
  /// Whether the client wants to hear where they end.
  var marksEnd: Bool

  mutating func appendNext(to chunk: inout Bytes) throws(APIError) -> ResponseProgress {
    for _ in 0..<ChunkLimits.batchesPerSlice where chunk.count < ChunkLimits.bytes {
      guard let batch = try source.next() else { return .unconverted }
      for record in batch.records { try changes.append(StoredRecord(record), to: &chunk) }
      guard batch.isLast else { continue }
      if marksEnd {
        changes.writer.appendBookmark(
          revision: source.revision, marksInitialEvents: true, to: &chunk)
      }
      return .complete
    }
    return chunk.isEmpty ? .pending : .partial
  }

  func ending(with error: APIError) -> Bytes? {
    var event: Bytes = []
    changes.writer.appendError(error, to: &event)
    return event
  }
}
