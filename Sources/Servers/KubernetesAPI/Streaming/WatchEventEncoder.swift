internal import KeelsonAPIMachinery
internal import KeelsonEncoding
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Encodes store events as Kubernetes watch events.
struct WatchEventEncoder {
  private(set) var writer: ResponseEncoder
  /// Whether an event was sent. Only the first event of a Table watch includes the column definitions.
  var hasSentEvent = false
  /// The revisions of a watch that starts before the oldest readable revision. It fails only if it has an event from
  /// that interval, so that an idle watch can resume.
  var expired: (start: Revision, oldestReadable: Revision)?
  private let version: ByteString
  private let selector: ObjectSelector
  private let events: EncodedEventCache
  /// Identifies the selector, and the form of the records that it is matched with.
  private var selection = Hasher()

  /// The event size in bytes from which an event is its own chunk, shared between watches. Smaller ones are coalesced.
  private static let sharedBytes = 16_384

  init(
    _ type: ResourceType, version: ByteString, form: ResponseFormat, selector: ObjectSelector,
    _ events: EncodedEventCache
  ) {
    writer = ResponseEncoder(type, version: version, form: form)
    self.version = version
    self.selector = selector
    self.events = events
    selection.combine(selector)
    selection.combine(version)
    selection.combine(type.specDigest)
  }

  /// Encodes events in order.
  /// - Throws: 410 if an event's previous value is needed and was compacted.
  mutating func chunks(_ changes: [WatchEvent]) throws(APIError) -> [Bytes] {
    // Tables show the age of objects, so the encoder needs the current time.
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
        // A deleted object is sent in its last state, with the revision of the deletion.
        var object = StoredRecord(record, for: writer)
        object.modRevision = change.revision.main
        return object
      }
      hasSentEvent = true
      if event.count < Self.sharedBytes {
        // Avoid a copy if this is the only event.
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

  /// Returns an event's type and object, or nil to skip it. An object that stops matching the selector is reported as
  /// deleted.
  private func classify(
    of change: WatchEvent
  ) throws(APIError) -> (kind: ChangeKind, record: Record)? {
    let new = change.record.isTombstone ? nil : change.record
    let isSelected = new.map(matches) ?? false
    guard let previous = change.previous else {
      if change.record.version == 1 { return new.flatMap { isSelected ? (.added, $0) : nil } }
      // The previous value was compacted.
      guard isSelected, selector.selectsAll, let new else {
        throw .expiredWatch(change.revision.main, oldest: change.revision.main)
      }
      return (.modified, new)
    }
    let wasSelected = matches(previous)
    if isSelected, let new { return (wasSelected ? .modified : .added, new) }
    return wasSelected ? (.deleted, previous) : nil
  }

  /// Matches JSON once for all watches with an equal selector. Matching protobuf costs no more than the lookup.
  private func matches(_ record: Record) -> Bool {
    if selector.selectsAll || writer.type.isStoredAsProtobuf { return selector.matches(record) }
    var inputs = selection
    inputs.combine(record.revision)
    return events.matches.result(for: inputs) { selector.matches(record) }
  }

  /// Appends an `ADDED` event for an existing object.
  mutating func append(_ record: Record, to output: inout Bytes) throws(APIError) {
    guard selector.matches(record) else { return }
    try writer.appendEvent(
      .added, StoredRecord(record, for: writer), isFirst: !hasSentEvent, to: &output)
    hasSentEvent = true
  }
}

/// Encodes the initial events of a watch.
struct InitialEventChunks: ResponseChunks {
  var source: RecordSource
  var changes: WatchEventEncoder
  /// Whether a bookmark marks the end of the initial events.
  var marksEnd: Bool

  /// Clients from before `sendInitialEvents` may not expect a watch to be compressed.
  var mayBeCompressed: Bool { marksEnd }

  mutating func appendNext(to chunk: inout Bytes) throws(APIError) -> ResponseProgress {
    for _ in 0..<ChunkLimits.batchesPerSlice where chunk.count < ChunkLimits.bytes {
      guard let batch = try source.next() else { return .unconverted }
      for (count, record) in batch.records.enumerated() {
        if chunk.count >= ChunkLimits.fullBytes {
          source.putBack(batch.records[count...], isLast: batch.isLast)
          return .partial
        }
        try changes.append(record, to: &chunk)
      }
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
