public import KeelsonPrimitives
internal import Synchronization

/// Reads a range in chunks, all at one revision, so that the sender needs memory for only one chunk at a time.
///
/// Limits are supported; filters and orders other than ascending by key are not (see `isStreamable`). If the revision
/// is compacted during the read, the next chunk throws `compacted`.
public struct RangeCursor: Sendable {
  public struct Chunk: Sendable {
    public var records: [Record]
    /// The response's count, `more` and revision, without records. Set only in the last chunk.
    public var summary: RangeResult?
  }

  /// The number of keys in the whole range, ignoring the limit.
  public let count: Int
  public var revision: Revision { pin }

  private let store: Store
  private let operation: RangeOperation
  private let pin: Revision
  private let present: Revision
  private let end: Bytes?
  private var next: Bytes?
  private var left: Int64

  fileprivate init(
    _ store: Store, _ operation: RangeOperation, pin: Revision, present: Revision, count: Int
  ) {
    self.store = store
    self.operation = operation
    self.pin = pin
    self.present = present
    self.count = count
    end = operation.keys.upperBound
    next = operation.countOnly ? nil : operation.keys.key
    left = operation.limit > 0 ? operation.limit : .max
  }

  /// Returns whether a read can be chunked: it has no filters, and is in ascending key order.
  public static func isStreamable(_ operation: RangeOperation) -> Bool {
    operation.sortTarget == .key && operation.sortOrder != .descending && !operation.hasFilters
  }

  /// Reads the next chunk: at least one record if any remain, and at most `maxRecords` or about `maxBytes`. The chunk
  /// with a summary is the last. Reading an older revision may block on the engine.
  public mutating func read(maxRecords: Int, maxBytes: Int) throws(StoreError) -> Chunk {
    var records: [Record] = []
    var bytes = 0
    while let from = next, left > 0, records.count < maxRecords, bytes < maxBytes {
      let wanted = min(
        Int64(maxRecords - records.count), left, Int64(store.configuration.rangeSliceRecords))
      var slice = RangeSlice()
      try store.advance(
        &slice, from: from, to: end, at: pin, maxRecords: Int(max(1, wanted)),
        maxBytes: maxBytes - bytes, wantsValues: operation.wantsValues)
      next = slice.next
      bytes += slice.bytes
      left -= Int64(slice.records.count)
      records += slice.records
    }
    if next != nil, left > 0 { return Chunk(records: records, summary: nil) }
    let more = !operation.countOnly && operation.limit > 0 && Int64(count) > operation.limit
    return Chunk(
      records: records,
      summary: RangeResult(
        count: Int64(count), more: more, revision: present, keysOnly: operation.keysOnly))
  }
}

extension Store {
  /// Starts a chunked read at a fixed revision. The operation must satisfy `RangeCursor.isStreamable`.
  ///
  /// - Throws: `compacted` or `futureRevision`.
  public func cursor(_ operation: RangeOperation) throws(StoreError) -> RangeCursor {
    invariant(RangeCursor.isStreamable(operation), "a sorted or filtered read in chunks")
    let (pin, present, live) = try state.withLock {
      (state) throws(StoreError) -> (Revision, Revision, Int) in
      (try state.pin(operation.revision), state.revision, state.index.liveCount(in: operation.keys))
    }
    rangeCount.add(1, ordering: .relaxed)
    let count = pin == present ? live : try self.count(operation.keys, at: pin)
    return RangeCursor(self, operation, pin: pin, present: present, count: count)
  }
}
