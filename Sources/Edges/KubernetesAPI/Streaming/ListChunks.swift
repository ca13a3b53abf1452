internal import APIMachinery
internal import CPrefetch
internal import Encoding
internal import KubernetesRuntime
internal import MVCC
internal import Primitives
internal import Requests
internal import Serialization

/// Encodes a list, or the selected records of a page.
struct ListChunks: ResponseChunks {
  private let writer: ResponseEncoder
  /// Nil if all records of the source are selected.
  private var selector: ObjectSelector?
  var source: RecordSource
  private var list: ListResponse?
  /// The records whose encoded size is not summed yet. A protobuf list starts with its length, and needs no conversion
  /// webhook because only built-in resources use protobuf.
  private var unmeasured: RecordSource?
  private var byteCount = 0
  private let page: ListPage?

  init(
    _ source: RecordSource, _ selector: ObjectSelector?, _ writer: ResponseEncoder,
    page: ListPage? = nil
  ) {
    (self.source, self.page) = (source, page)
    self.selector = selector?.selectsAll == true ? nil : selector
    self.writer = writer
    if writer.form.encoding == .protobuf { unmeasured = source }
  }

  mutating func appendNext(to chunk: inout Bytes) throws(APIError) -> ResponseProgress {
    if try !measure() { return .pending }
    if list == nil, byteCount > 0 {
      chunk.reserveCapacity(min(byteCount + 512, 2 * ChunkLimits.bytes))
    }
    var list =
      self.list
      ?? ListResponse(
        writer, page ?? ListPage(revision: source.revision), itemByteCount: byteCount, to: &chunk)
    for _ in 0..<ChunkLimits.batchesPerSlice where chunk.count < ChunkLimits.bytes {
      guard let (records, isLast) = try source.next() else {
        self.list = list
        return .unconverted
      }
      let count = try append(records, to: &list, &chunk)
      if count < records.count {
        source.putBack(records[count...], isLast: isLast)
      } else if isLast {
        list.end(to: &chunk)
        return .complete
      }
    }
    self.list = list
    return chunk.isEmpty ? .pending : .partial
  }

  /// Returns the number of records that it has consumed.
  private func append(
    _ records: [Record], to list: inout ListResponse, _ chunk: inout Bytes
  ) throws(APIError) -> Int {
    if writer.type.isCustom {
      // A CRD's defaults and columns can make each item far larger than its record.
      for (count, record) in records.enumerated() {
        if chunk.count >= 2 * ChunkLimits.bytes { return count }
        guard selector?.matches(record) ?? true else { continue }
        try list.append([StoredRecord(record, for: writer)], to: &chunk)
      }
      return records.count
    }
    let selected = selector.map { records.filter($0.matches) } ?? records
    guard writer.form.encoding == .protobuf else {
      try list.append(selected.map { StoredRecord($0, for: writer) }, to: &chunk)
      return records.count
    }
    for (offset, record) in selected.enumerated() {
      selected.prefetch(at: offset + 2, bytes: 4_096)
      let isDone = record.withValueSpan { list.append($0, at: record.revision.main, to: &chunk) }
      if !isDone { try list.append([StoredRecord(record, for: writer)], to: &chunk) }
    }
    return records.count
  }

  /// Returns an object's encoded size, or zero if the selector excludes it.
  private func itemByteCount(of record: Record) throws(APIError) -> Int {
    guard selector?.matches(record) ?? true else { return 0 }
    let count = record.withValueSpan {
      ListResponse.itemByteCount(of: $0, at: record.revision.main, writer)
    }
    if let count { return count }
    return try ListResponse.itemByteCount(of: StoredRecord(record, for: writer), writer)
  }

  /// Adds up the encoded sizes of a bounded number of records. Returns whether the sum is complete.
  private mutating func measure() throws(APIError) -> Bool {
    for _ in 0..<ChunkLimits.batchesPerSlice {
      guard case (var records, let isLast)? = try unmeasured?.next() else { return true }
      if isLast, byteCount == 0 {
        // All selected records are in this batch, so they need not be read and matched again.
        if let selector = selector.take() {
          records.removeAll { !selector.matches($0) }
        }
        source = RecordSource(.records(records[...], at: source.revision), nil)
      }
      for (offset, record) in records.enumerated() {
        records.prefetch(at: offset + 4, bytes: 256)
        byteCount += try itemByteCount(of: record)
      }
      if isLast { unmeasured = nil }
    }
    return unmeasured == nil
  }
}

extension [Record] {
  /// Prefetches the start of the value at `offset`, if there is one. Values are scattered over the heap, so a list that
  /// only copies them would mostly wait for cache misses.
  fileprivate func prefetch(at offset: Int, bytes: Int) {
    guard offset < count else { return }
    unsafe self[offset].withValue {
      unsafe keelson_prefetch($0.baseAddress, Swift.min($0.count, bytes))
    }
  }
}

/// Encodes one page of a paginated list. It selects all records first, because the continue token precedes the items.
struct PageChunks: ResponseChunks {
  private let writer: ResponseEncoder
  private let options: ListOptions
  private let prefix: Bytes
  private let limit: Int
  var source: RecordSource
  /// The number of objects from the start of this page to the end of the list.
  private let count: Int
  private var records: [Record] = []
  private var encoder: ListChunks?
  private var byteCount = 0
  /// The number of objects that were scanned.
  private var seen: Int64 = 0

  init(
    _ source: RecordSource, count: Int, _ options: ListOptions, prefix: Bytes,
    _ writer: ResponseEncoder
  ) {
    self.source = source
    self.count = count
    self.options = options
    self.prefix = prefix
    self.writer = writer
    limit = Int(min(options.limit, KubernetesLimits.listPageObjects))
  }

  mutating func appendNext(to chunk: inout Bytes) throws(APIError) -> ResponseProgress {
    if let progress = try encoder?.appendNext(to: &chunk) { return progress }
    for _ in 0..<ChunkLimits.batchesPerSlice {
      guard let batch = try source.next(isContinuation: options.start != nil) else {
        return .unconverted
      }
      for (index, record) in batch.records.enumerated() {
        seen += 1
        guard options.selector.matches(record) else { continue }
        records.append(record)
        byteCount += record.valueCount
        guard records.count == limit || byteCount >= KubernetesLimits.listPageBytes else {
          continue
        }
        let isLast = index + 1 == batch.records.count && batch.isLast
        return try encode(to: &chunk, continuingAfter: isLast ? nil : record.key)
      }
      if batch.isLast { return try encode(to: &chunk, continuingAfter: nil) }
    }
    return .pending
  }

  /// Starts to encode the page. `last` is the key of its last object, if more objects follow.
  private mutating func encode(to chunk: inout Bytes, continuingAfter last: Bytes?) throws(APIError)
    -> ResponseProgress
  {
    var page = ListPage(revision: source.revision)
    // With a selector, the number of remaining items is unknown.
    let remaining = options.selector.selectsAll ? Int64(count) - seen : nil
    if let last, remaining.map({ $0 > 0 }) ?? true {
      page.next = ContinueToken(after: last, prefix: prefix, revision: source.revision)
      page.remaining = remaining
    }
    let selected = RecordSource(.records(records[...], at: source.revision), nil)
    encoder = ListChunks(selected, nil, writer, page: page)
    return try appendNext(to: &chunk)
  }
}
