internal import KeelsonEnvironment
public import KeelsonPrimitives

/// Consecutive entries that are yet to be read from the log's files.
///
/// The log may go on meanwhile. If it drops the first entry, a file may be reused, and `run` may
/// then throw `damaged` although nothing is.
public struct LogRead: Sendable {
  public let first: LogIndex
  private var runs: [EntryRun] = []
  /// The entries after those in files.
  var buffered: [LogEntry] = []

  init(first: LogIndex) { self.first = first }

  mutating func add(_ position: EntryPosition, in segment: Segment) {
    if runs.last?.isContinued(by: position, in: segment) != true {
      runs.append(EntryRun(file: segment.file, seed: segment.seed, start: Int(position.offset)))
    }
    runs[runs.count - 1].append(position)
  }

  /// Returns the entries, blocking on disk I/O. Cost: one file read per run of nearby entries.
  public func run() throws(LogError) -> [LogEntry] {
    var entries: [LogEntry] = []
    for run in runs { try run.read(into: &entries) }
    entries += buffered
    invariant(
      entries.indices.allSatisfy { entries[$0].index.rawValue == first.rawValue + UInt64($0) },
      "\(entries.count) entries were read from \(first) on, but not in order")
    return entries
  }

  static func decode(_ bytes: UnsafeRawBufferPointer, at offset: Int) -> LogEntry {
    guard
      let record = unsafe RecordHeader.read(bytes, at: offset, seed: 0, verifying: false),
      let kind = LogEntry.Kind(rawValue: record.entryKind)
    else { fatalError("no entry at offset \(offset) of \(bytes.count) bytes") }
    let start = offset + RecordHeader.byteCount
    let payload = unsafe Bytes(bytes[start..<start + Int(record.length)])
    return LogEntry(index: record.index, term: record.term, kind: kind, payload: payload)
  }
}

/// Entries whose records are near enough to each other to be read at once.
private struct EntryRun: Sendable {
  /// The largest gap of unwanted records that is worth reading through.
  private static let gapBytes = 4096

  private let file: any File
  private let seed: UInt32
  private let start: Int
  private var end: Int
  private var positions: [EntryPosition] = []

  init(file: any File, seed: UInt32, start: Int) {
    self.file = file
    self.seed = seed
    self.start = start
    end = start
  }

  func isContinued(by position: EntryPosition, in segment: Segment) -> Bool {
    file === segment.file && (end...end + Self.gapBytes).contains(Int(position.offset))
  }

  mutating func append(_ position: EntryPosition) {
    end = Int(position.offset) + RecordHeader.byteCount + RecordHeader.padded(Int(position.length))
    positions.append(position)
  }

  func read(into entries: inout [LogEntry]) throws(LogError) {
    let bytes = try file.readSegment(end - start, at: Int64(start))
    var bad: Int?
    unsafe bytes.withUnsafeBytes { buffer in
      for position in positions {
        let offset = Int(position.offset) - start
        guard
          let record = unsafe RecordHeader.read(buffer, at: offset, seed: seed),
          record.kind == RecordHeader.Kind.entry.rawValue, record.term == position.term,
          unsafe record.payloadMatches(buffer, at: offset, seed: seed)
        else {
          bad = Int(position.offset)
          return
        }
        entries.append(unsafe LogRead.decode(buffer, at: offset))
      }
    }
    if let bad {
      throw .damaged(
        file: file.path, offset: Int64(bad), reason: "the record no longer matches its checksum")
    }
  }
}
