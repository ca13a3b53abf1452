internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// Reads a log's segments, classifies their data as intact, torn or corrupt, and only then truncates a torn write.
struct SegmentRecovery {
  private let directory: SegmentDirectory
  /// The segments that belong to the log, excluding obsolete ones.
  private(set) var segments: [Segment] = []
  private(set) var contents = EntryLocations(base: .zero, baseTerm: .zero, hardState: HardState())
  private(set) var tornTail: TornTail?
  /// The start offset of the last batch in the last segment.
  private var lastBatch = SegmentHeader.byteCount
  /// The segments that a later reset made obsolete.
  private var superseded: [UInt64] = []
  /// The last segment, if its creation was interrupted.
  private var unfinished: UInt64?

  init(directory: SegmentDirectory) { self.directory = directory }

  // MARK: Reading

  /// Reads and checks all segments; changes nothing.
  mutating func readAll() throws {
    var found: [(header: SegmentHeader, file: any File)] = []
    let sequences = try directory.sequences()
    for (position, sequence) in sequences.enumerated() {
      let path = directory.pathOf(Segment.name(sequence))
      let file = try directory.fileSystem.open(path, .direct)
      switch SegmentHeader.read(try file.readSegment(SegmentHeader.byteCount, at: 0)) {
      case .header(let header):
        guard header.sequence == sequence else {
          throw damage(path, 0, "the header is that of segment \(header.sequence)")
        }
        if header.isReset {
          superseded += found.map(\.header.sequence)
          found.removeAll()
        } else if let last = found.last, last.header.sequence + 1 != sequence {
          let missing = directory.pathOf(Segment.name(last.header.sequence + 1))
          throw damage(missing, 0, "the file is missing")
        }
        found.append((header, file))
      case .newer(let version):
        throw LogError.newerFormat(file: path, version: version)
      case .unfinished:
        guard position == sequences.count - 1, try isZero(file, from: SegmentHeader.byteCount)
        else { throw damage(path, 0, "the header is missing, but there are records") }
        unfinished = sequence
        tornTail = TornTail(file: path, offset: 0, bytes: try file.size())
      case .damaged(let reason):
        throw damage(path, 0, reason)
      }
    }
    for (position, (header, file)) in found.enumerated() {
      let next = position + 1 < found.count ? found[position + 1].header : nil
      try readSegment(header, file, next: next)
    }
  }

  private mutating func readSegment(
    _ header: SegmentHeader, _ file: any File, next: SegmentHeader?
  ) throws {
    let size = try file.size()
    guard size <= Int64(UInt32.max) else {
      throw damage(file.path, 0, "the file has \(size) bytes, more than any segment")
    }
    try takeHeader(header, file.path)
    var bytes =
      next == nil
      ? try file.readWithoutZeroes(Int(size)) : try file.readSegment(Int(size), at: 0)
    var scan = self.scan(bytes, header, next: next)
    if scan.rest != .nothing, bytes.count < size {
      // Reread the whole file: a record may end in the trailing zeroes that the first read skipped.
      bytes = try file.readSegment(Int(size), at: 0)
      scan = self.scan(bytes, header, next: next)
    }
    contents.beginRange()
    let contradiction = unsafe bytes.withUnsafeBytes {
      unsafe contents.replay($0, through: scan.end, seed: header.seed)
    }
    if let contradiction {
      throw damage(file.path, contradiction.offset, contradiction.reason)
    }
    switch scan.rest {
    case .nothing: break
    case .damaged(let offset, let reason): throw damage(file.path, offset, reason)
    case .torn(let until):
      // The next segment's header is checked against where this segment ends.
      if next != nil { break }
      guard unfinished == nil else {
        throw damage(file.path, scan.end, "a record is incomplete, but a later segment exists")
      }
      tornTail = TornTail(
        file: file.path, offset: Int64(scan.end), bytes: Int64(until - scan.end))
    }
    var segment = Segment(header: header, file: file, capacity: Int(size))
    segment.end = scan.end
    segment.batches = scan.batches
    segments.append(segment)
    lastBatch = scan.lastBatch
  }

  private func scan(
    _ bytes: Bytes, _ header: SegmentHeader, next: SegmentHeader?
  ) -> SegmentScan {
    unsafe bytes.withUnsafeBytes {
      unsafe SegmentScan(
        $0, seed: header.seed, isRecycled: header.isRecycled, knownEnd: next?.previousEnd,
        trustingHeaders: directory.configuration.has(.trustedHeader))
    }
  }

  /// Checks that a segment continues where the previous one ended.
  private mutating func takeHeader(_ header: SegmentHeader, _ path: String) throws {
    guard let last = segments.last else {
      contents = EntryLocations(
        base: header.previousIndex, baseTerm: header.previousTerm, hardState: header.hardState)
      return
    }
    guard Int64(clamping: header.previousEnd) == Int64(last.end) else {
      throw damage(
        last.file.path, last.end,
        "records are missing: they should end at offset \(header.previousEnd)")
    }
    guard header.previousIndex == contents.lastIndex, header.previousTerm == contents.lastTerm
    else {
      throw damage(
        path, 0,
        "the segment follows entry \(header.previousIndex) of term \(header.previousTerm), but the "
          + "one before ends with entry \(contents.lastIndex) of term \(contents.lastTerm)")
    }
    contents.hardState = header.hardState
  }

  /// Checks that the log reaches its own commit index and the caller's durable index.
  func checkReaches(_ durableMark: LogIndex) throws {
    let mark = max(durableMark, contents.hardState.commit)
    if contents.lastIndex >= mark { return }
    guard let last = segments.last else {
      throw damage(directory.path, 0, "there is no log, but entry \(mark) was durable")
    }
    throw damage(
      last.file.path, last.end,
      "the log ends with entry \(contents.lastIndex), but entry \(mark) was durable")
  }

  /// Checks that the log reaches the synced position recorded in `mark`, if that belongs to this log.
  func checkReaches(_ mark: SyncMark) throws {
    guard let last = segments.last else {
      throw damage(directory.path, 0, "there is no log, but segment \(mark.sequence) was synced")
    }
    if last.header.sequence > mark.sequence || !mark.isOf(segments) { return }
    guard last.header.sequence == mark.sequence else {
      let missing = directory.pathOf(Segment.name(last.header.sequence + 1))
      throw damage(missing, 0, "the segment is missing, but \(mark.sequence) was synced")
    }
    guard last.batches >= mark.batches, UInt64(last.end) >= mark.end else {
      throw damage(
        last.file.path, last.end,
        "the log ends with write \(last.batches) of the segment, but write \(mark.batches), which ends at "
          + "offset \(mark.end), was synced")
    }
    let isSameWrite = last.batches == mark.batches && UInt64(last.end) == mark.end
    guard !isSameWrite || contents.hardState == mark.hardState else {
      throw damage(
        last.file.path, last.end,
        "the log ends with \(contents.hardState), but \(mark.hardState) was synced")
    }
  }

  private func damage(_ path: String, _ offset: Int, _ reason: String) -> LogError {
    .damaged(file: path, offset: Int64(offset), reason: reason)
  }

  private func isZero(_ file: any File, from start: Int) throws -> Bool {
    var offset = Int64(start)
    while true {
      let bytes = try file.readSegment(65_536, at: offset)
      if bytes.isEmpty { return true }
      if bytes.contains(where: { $0 != 0 }) { return false }
      offset += Int64(bytes.count)
    }
  }

  // MARK: Repairing

  /// Erases a torn write, deletes obsolete segments, and makes the remaining data durable.
  func repair() throws {
    let files = directory.fileSystem
    for sequence in superseded {
      try files.remove(directory.pathOf(Segment.name(sequence)))
    }
    if let unfinished { try files.remove(directory.pathOf(Segment.name(unfinished))) }
    if let last = segments.last {
      if let tornTail, unfinished == nil {
        // The next batch reuses the torn batch's number, so no remains of the torn batch may survive.
        let zeroes = Bytes(repeating: 0, count: 65_536)
        var offset = tornTail.offset
        let end = min(tornTail.offset + tornTail.bytes, Int64(last.capacity))
        while offset < end {
          let count = Int(min(end - offset, Int64(zeroes.count)))
          try last.file.write(Bytes(zeroes[..<count]), at: offset)
          offset += Int64(count)
        }
      }
      // If the process was killed before its sync, the last batch may be only in the page cache. If that sync failed,
      // another sync would not write it either, so rewrite the batch. It may have been acknowledged, so the rewrite
      // must not change any of its bytes even briefly (`DirectIOLayout.pieceLength`).
      let batch = try last.file.readSegment(last.end - lastBatch, at: Int64(lastBatch))
      if !batch.isEmpty { try last.file.write(batch, at: Int64(lastBatch)) }
      try last.file.synchronizeData()
    }
    try files.synchronizeDirectory(directory.path)
  }
}
