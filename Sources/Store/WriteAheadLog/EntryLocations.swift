internal import KeelsonPrimitives

/// The file offset, payload length and term of a log entry.
struct EntryPosition: Hashable {
  var offset: UInt32
  var length: UInt32
  var term: Term
}

/// The entries in one segment, excluding those that a later truncation dropped.
struct EntryRange: Hashable {
  /// The index of the first entry, if there is one.
  var firstIndex = LogIndex(1)
  /// One position for each entry, in order.
  var positions: [EntryPosition] = []

  /// The index after the last entry.
  var endIndex: LogIndex { LogIndex(firstIndex.rawValue + UInt64(positions.count)) }
}

/// The in-memory index of the log, at 16 bytes per entry.
struct EntryLocations: Hashable {
  /// The index just before the log's first entry.
  private(set) var base: LogIndex
  private(set) var baseTerm: Term
  private(set) var lastIndex: LogIndex
  private(set) var lastTerm: Term
  var hardState: HardState
  /// The indexes of the membership changes, in order. They are few, and are needed at each start.
  private(set) var membershipEntries: [LogIndex] = []
  /// One range per segment. In an open log, an extra last range describes the write buffer.
  private(set) var ranges: [EntryRange] = []

  init(base: LogIndex, baseTerm: Term, hardState: HardState) {
    self.base = base
    self.baseTerm = baseTerm
    self.hardState = hardState
    lastIndex = base
    lastTerm = baseTerm
  }

  mutating func beginRange() { ranges.append(EntryRange()) }

  /// Adds the next entry to the last range.
  mutating func append(_ position: EntryPosition, kind: LogEntry.Kind) {
    lastIndex = lastIndex.next
    lastTerm = position.term
    if kind == .membership { membershipEntries.append(lastIndex) }
    let range = ranges.count - 1
    if ranges[range].positions.isEmpty { ranges[range].firstIndex = lastIndex }
    ranges[range].positions.append(position)
  }

  /// Moves the write buffer's entries to the last segment, adding `offset` to their file offsets.
  mutating func mergeLastRange(at offset: Int) {
    let last = ranges.count - 1
    if ranges[last].positions.isEmpty { return }
    if ranges[last - 1].positions.isEmpty { ranges[last - 1].firstIndex = ranges[last].firstIndex }
    for position in ranges[last].positions {
      var moved = position
      moved.offset += UInt32(offset)
      ranges[last - 1].positions.append(moved)
    }
    ranges[last].positions.removeAll(keepingCapacity: true)
  }

  /// Inserts an empty `EntryRange` for a new segment, before the one for the write buffer.
  mutating func insertRange() { ranges.insert(EntryRange(), at: ranges.count - 1) }

  /// Drops the entries from `index` on; `previousTerm` is the term of the entry before.
  mutating func truncate(from index: LogIndex, previousTerm: Term) {
    for range in ranges.indices.reversed() where !ranges[range].positions.isEmpty {
      let first = ranges[range].firstIndex
      if index > first {
        let kept = Int(clamping: index.rawValue - first.rawValue)
        let count = ranges[range].positions.count
        if kept < count { ranges[range].positions.removeLast(count - kept) }
        break
      }
      ranges[range].positions.removeAll()
    }
    lastIndex = LogIndex(index.rawValue - 1)
    lastTerm = previousTerm
    while let last = membershipEntries.last, last >= index { membershipEntries.removeLast() }
    if lastIndex < base {
      base = lastIndex
      baseTerm = previousTerm
    }
  }

  /// Drops the first segment's entries if all are at or before `index`. Returns whether it did.
  mutating func dropFirstRange(through index: LogIndex) -> Bool {
    guard let first = ranges.first else { return false }
    if let last = first.positions.last {
      if first.endIndex.rawValue - 1 > index.rawValue { return false }
      base = LogIndex(first.endIndex.rawValue - 1)
      baseTerm = last.term
      membershipEntries.removeAll { $0 <= base }
    } else if base > index {
      return false
    }
    ranges.removeFirst()
    return true
  }

  /// Returns an entry's position, and the index in `ranges` of its segment.
  func find(_ index: LogIndex) -> (range: Int, position: EntryPosition)? {
    guard index > base, index <= lastIndex else { return nil }
    for range in ranges.indices.reversed() where !ranges[range].positions.isEmpty {
      let first = ranges[range].firstIndex
      if index >= first {
        return (range, ranges[range].positions[Int(index.rawValue - first.rawValue)])
      }
    }
    return nil
  }

  /// Returns the term of an entry in the log or just before it (`base`), or nil for any other index.
  func term(at index: LogIndex) -> Term? {
    if index == base { return baseTerm }
    if index == lastIndex { return lastTerm }
    return find(index)?.position.term
  }

  /// Adds the entries of a segment's complete batches. Returns the offset and reason of any inconsistency.
  mutating func replay(
    _ bytes: UnsafeRawBufferPointer, through end: Int, seed: UInt32, verifying: Bool = true
  ) -> (offset: Int, reason: String)? {
    var offset = SegmentHeader.byteCount
    while offset < end,
      let record = unsafe RecordHeader.read(bytes, at: offset, seed: seed, verifying: verifying)
    {
      if let reason = unsafe take(record, bytes, at: offset) { return (offset, reason) }
      offset += record.recordBytes
    }
    return nil
  }

  private mutating func take(
    _ record: RecordHeader, _ bytes: UnsafeRawBufferPointer, at offset: Int
  ) -> String? {
    switch RecordHeader.Kind(rawValue: record.kind) {
    case .entry:
      guard lastIndex.rawValue < .max, record.index == lastIndex.next else {
        return "entry \(record.index) follows entry \(lastIndex)"
      }
      guard let kind = LogEntry.Kind(rawValue: record.entryKind) else {
        return "entry \(record.index) is of the unknown kind \(record.entryKind)"
      }
      append(
        EntryPosition(offset: UInt32(offset), length: record.length, term: record.term),
        kind: kind)
    case .hardState:
      guard record.length == 8 else { return "a hard state has \(record.length) bytes" }
      let vote = unsafe bytes.loadUnaligned(
        fromByteOffset: offset + RecordHeader.byteCount, as: UInt64.self)
      hardState = HardState(
        term: record.term, votedFor: MemberID(UInt64(littleEndian: vote)), commit: record.index)
    case .truncation:
      // A truncation may reach back before the first remaining segment, into segments that have been deleted since.
      guard record.index > .zero, record.index <= lastIndex else {
        return "a truncation from \(record.index) follows entry \(lastIndex)"
      }
      truncate(from: record.index, previousTerm: record.term)
    case nil:
      return "there is a record of the unknown kind \(record.kind)"
    }
    return nil
  }
}
