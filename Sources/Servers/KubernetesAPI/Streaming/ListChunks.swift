internal import CKeelsonPrefetch
internal import KeelsonAPIMachinery
internal import KeelsonEncoding
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Encodes a list, or the selected records of a page.
struct ListChunks: ResponseChunks {
  private let writer: ResponseEncoder
  /// Nil if all records of the source are selected.
  private var selector: ObjectSelector?
  var source: RecordSource
  private var list: ListResponse?
  /// The records whose encoded size is not summed yet. A protobuf list starts with its length, and is not offered
  /// for a resource with a conversion webhook.
  private var unmeasured: RecordSource?
  /// The first items, which were encoded instead of measured. `source` continues behind them.
  private var kept: Bytes = []
  private var isKeeping = true
  /// The encoded size of the other items.
  private var byteCount = 0
  private let page: ListPage?
  private let rows: CachedRows?

  init(
    _ source: RecordSource, _ selector: ObjectSelector?, _ writer: ResponseEncoder,
    page: ListPage? = nil, rows: CachedRows? = nil
  ) {
    self.rows = rows
    (self.source, self.page) = (source, page)
    self.selector = selector?.selectsAll == true ? nil : selector
    self.writer = writer
    if writer.form.encoding == .protobuf { unmeasured = source }
  }

  mutating func appendNext(to chunk: inout Bytes) throws(APIError) -> ResponseProgress {
    if try !measure() { return .pending }
    var list = self.list ?? begin(&chunk)
    defer { self.list = list }
    for _ in TimeSlice() {
      guard let (records, isLast) = try source.next() else { return .unconverted }
      let count = try append(records, to: &list, &chunk)
      if count < records.count {
        source.putBack(records[count...], isLast: isLast)
      } else if isLast {
        list.end(to: &chunk)
        return .complete
      }
      if chunk.count >= ChunkLimits.bytes { return .partial }
    }
    return .pending
  }

  private mutating func begin(_ chunk: inout Bytes) -> ListResponse {
    chunk.reserveCapacity(kept.count + min(byteCount + 512, 2 * ChunkLimits.bytes))
    let list = ListResponse(
      writer, page ?? ListPage(revision: source.revision), itemByteCount: kept.count + byteCount,
      to: &chunk)
    chunk += exchange(&kept, with: [])
    return list
  }

  /// Returns the number of records that it has consumed.
  private func append(
    _ records: [Record], to list: inout ListResponse, _ chunk: inout Bytes
  ) throws(APIError) -> Int {
    // Built-in objects are transcoded together, because they share nested messages.
    var (pending, pendingBytes, count) = ([StoredRecord](), 0, 0)
    let (isProtobuf, isCustom) = (writer.form.encoding == .protobuf, writer.type.isCustom)
    let isCopied = isProtobuf && selector == nil && writer.metadataVersion == nil
    for record in records {
      let isFull = chunk.count >= ChunkLimits.fullBytes || pendingBytes >= ChunkLimits.bytes
      if isFull, isCustom || source.isSkimmed || rows != nil { break }
      records.prefetch(at: count + 2, bytes: isCopied ? 4_096 : 256)
      count += 1
      guard selector?.matches(record) ?? true else { continue }
      if isProtobuf {
        try writer.appendItem(record, to: &chunk)
      } else if let rows {
        list.append(try rows.row(of: record), to: &chunk)
      } else if isCustom {
        // A CRD's defaults and columns can make each item far larger than its record.
        try list.append([StoredRecord(record, for: writer)], to: &chunk)
      } else {
        let item = StoredRecord(record, for: writer)
        pending.append(item)
        pendingBytes += item.value.count
      }
    }
    try list.append(pending, to: &chunk)
    return count
  }

  /// Adds up the encoded sizes of a bounded number of records. Returns whether the sum is complete.
  private mutating func measure() throws(APIError) -> Bool {
    for _ in TimeSlice() {
      guard case (var records, let isLast)? = try unmeasured?.next() else { return true }
      if let selector { records.removeAll { !selector.matches($0) } }
      let first = isKeeping ? try keep(records, isLast: isLast) : 0
      for offset in first..<records.count {
        records.prefetch(at: offset + 4, bytes: 256)
        byteCount += try writer.itemByteCount(of: records[offset])
      }
      if isLast { unmeasured = nil }
    }
    return unmeasured == nil
  }

  /// Encodes the first selected records that would otherwise be matched or transcoded twice, and returns their number.
  private mutating func keep(_ records: [Record], isLast: Bool) throws(APIError) -> Int {
    if isLast { selector = nil }
    // Metadata is small, and a second pass would have to decrypt whole values for it.
    let isPlainCopy = selector == nil && writer.copiesStoredBytes && writer.metadataVersion == nil
    let room = isPlainCopy ? 0 : ChunkLimits.keptBytes
    var rest = records[...]
    while kept.count < room, let record = rest.popFirst() {
      try writer.appendItem(record, to: &kept)
    }
    source = unmeasured ?? source
    source.putBack(rest, isLast: isLast)
    isKeeping = rest.isEmpty
    return rest.startIndex
  }
}

// The items of a protobuf list, which are read in place where the stored bytes allow it.
extension ResponseEncoder {
  fileprivate func itemByteCount(of record: Record) throws(APIError) -> Int {
    let count = record.withValueSpan {
      ListResponse.itemByteCount(of: $0, at: record.revision.main, self)
    }
    if let count { return count }
    return try ListResponse.itemByteCount(of: StoredRecord(record, for: self), self)
  }

  fileprivate func appendItem(_ record: Record, to output: inout Bytes) throws(APIError) {
    let isDone = record.withValueSpan { appendItem($0, at: record.revision.main, to: &output) }
    if !isDone { try appendItem(StoredRecord(record, for: self), to: &output) }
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
  private let rows: CachedRows?
  private let options: ListOptions
  private let prefix: Bytes
  private let limit: Int
  var source: RecordSource
  /// The number of objects from the start of this page to the end of the list.
  private let count: Int
  private var records: [Record] = []
  private var encoder: ListChunks?
  private var byteCount = 0
  private let bytesMax: Int
  /// The memory for `records` beyond the bytes that need no reservation.
  private let memory: MemoryReservation
  /// The number of objects that were scanned.
  private var seen: Int64 = 0

  init(
    _ source: RecordSource, count: Int, _ options: ListOptions, prefix: Bytes,
    _ writer: ResponseEncoder, rows: CachedRows?, in budget: MemoryBudget
  ) {
    memory = MemoryReservation(for: .response, in: budget)
    bytesMax = min(KubernetesLimits.listPageBytes, budget.capacity / 16)
    self.source = source
    self.count = count
    self.options = options
    self.prefix = prefix
    self.writer = writer
    self.rows = rows
    limit = Int(min(options.limit, KubernetesLimits.listPageObjects))
  }

  mutating func appendNext(to chunk: inout Bytes) throws(APIError) -> ResponseProgress {
    if let progress = try encoder?.appendNext(to: &chunk) { return progress }
    for _ in TimeSlice() {
      guard let batch = try source.next(isContinuation: options.start != nil) else {
        return .unconverted
      }
      for (index, record) in batch.records.enumerated() {
        seen += 1
        guard options.selector.matches(record) else { continue }
        records.append(record)
        byteCount += record.valueCount
        if records.count < limit, hasRoom() { continue }
        let isLast = index + 1 == batch.records.count && batch.isLast
        return try encode(to: &chunk, continuingAfter: isLast ? nil : record.key)
      }
      if batch.isLast { return try encode(to: &chunk, continuingAfter: nil) }
    }
    return .pending
  }

  /// Returns whether the page may take another object. If memory is short, the page ends early instead of waiting.
  private func hasRoom() -> Bool {
    guard byteCount < bytesMax else { return false }
    let missing = byteCount - MemoryLimits.unreservedBytes - memory.bytes
    return missing <= 0 || memory.grow(by: missing + ChunkLimits.bytes, isOptional: true)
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
    encoder = ListChunks(selected, nil, writer, page: page, rows: rows)
    return try appendNext(to: &chunk)
  }
}
