internal import KeelsonMemory
public import KeelsonPrimitives

/// One change to one key, shared by all watches on it.
public struct WatchEvent: Sendable {
  /// The new version; a tombstone for a deletion.
  public var record: Record
  /// The version that it replaced, if there was one and the store still has it.
  public var previous: Record?
  /// The reservation for records that were loaded from the engine for one stream.
  var memory: MemoryReservation?

  public init(record: Record, previous: Record?) {
    self.record = record
    self.previous = previous
  }

  /// Whether the previous version's value is evicted. `WatchSource.historyEvents` loads it.
  var lacksPreviousValue: Bool { previous?.lacksValue ?? false }

  /// The size of the previous version, unless its value is evicted.
  var previousBytesInMemory: Int { lacksPreviousValue ? 0 : previous?.byteCount ?? 0 }

  /// The event as a watch without `prev_kv` gets it.
  public var withoutPrevious: WatchEvent {
    var event = self
    event.previous = nil
    return event
  }

  public var revision: SubRevision { record.revision }

  /// Appends the event as an `mvccpb.Event`: its type, `kv` and `prev_kv`, from the stored bytes.
  ///
  /// A deletion's `kv` has the key and the revision of the deletion. Cost: one copy, no allocation besides
  /// the writer's own.
  public func append(to writer: inout ByteWriter) {
    appendHead(to: &writer)
    unsafe record.withStored { unsafe writer.append($0) }
    appendMiddle(to: &writer)
    guard let previous else { return }
    unsafe previous.withStored { unsafe writer.append($0) }
  }

  /// Appends the encoding that precedes the stored bytes of `record`.
  public func appendHead(to writer: inout ByteWriter) {
    if record.isTombstone { writer.appendVarintField(1, UInt64(1)) }
    writer.appendLengthDelimited(2, length: keyValueByteCount)
  }

  /// Appends the encoding between the stored bytes of `record` and those of `previous`.
  public func appendMiddle(to writer: inout ByteWriter) {
    if record.isTombstone { writer.appendVarintField(3, record.revision.main.rawValue) }
    if let previous { writer.appendLengthDelimited(3, length: previous.byteCount) }
  }

  /// The number of bytes that `append(to:)` writes.
  public var encodedByteCount: Int {
    var count = record.isTombstone ? 2 : 0
    count += Self.fieldByteCount(keyValueByteCount)
    if let previous { count += Self.fieldByteCount(previous.byteCount) }
    return count
  }

  private var keyValueByteCount: Int {
    guard record.isTombstone else { return record.byteCount }
    let revision = UInt64(bitPattern: record.revision.main.rawValue)
    return record.byteCount + 1 + ByteWriter.varintLength(revision)
  }

  /// Returns the encoded size of a length-delimited protobuf field whose number is below 16.
  private static func fieldByteCount(_ content: Int) -> Int {
    1 + ByteWriter.varintLength(UInt64(content)) + content
  }
}
