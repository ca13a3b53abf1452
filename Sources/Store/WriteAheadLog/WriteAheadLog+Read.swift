internal import KeelsonEnvironment
public import KeelsonPrimitives

extension WriteAheadLog {
  /// Returns the entries from `first` through `last`, in order, including buffered ones.
  ///
  /// Returns as many as fit in `maxBytes` of payload, but at least one, or none if `first` is past the end. Throws
  /// `dropped` if `first` has been truncated, and `damaged` if the data on disk is corrupt. Cost: one file read per run
  /// of nearby entries.
  public func entries(
    from first: LogIndex, through last: LogIndex, maxBytes: Int
  ) throws(LogError) -> [LogEntry] {
    try beginRead(from: first, through: last, maxBytes: maxBytes).run()
  }

  /// Like `entries`, but leaves the file reads to the result, which any thread may run.
  public func beginRead(
    from first: LogIndex, through last: LogIndex, maxBytes: Int
  ) throws(LogError) -> LogRead {
    try checkUsable()
    guard first >= firstIndex else { throw .dropped(first, firstKept: firstIndex) }
    let last = min(last, lastIndex)
    var read = LogRead(first: first)
    var bytes = 0
    var index = first
    while index <= last, let (range, position) = contents.find(index) {
      bytes += Int(position.length)
      if bytes > maxBytes, index > first { break }
      if range == segments.count {
        read.buffered.append(unsafe LogRead.decode(buffer.bytes, at: Int(position.offset)))
      } else {
        read.add(position, in: segments[range])
      }
      index = index.next
    }
    return read
  }

  /// Returns the term of an entry in the log or just before it (`base`), or nil for any other index.
  public func term(at index: LogIndex) -> Term? { contents.term(at: index) }

  /// The index and term of the entry just before the log's first entry.
  public var base: (index: LogIndex, term: Term) { (contents.base, contents.baseTerm) }

  /// Returns the index to pass to `dropPrefix` to keep the newest `bytes` of records, rounded up to whole segments.
  /// Returns the base if the log is smaller than that. Cost: O(segments).
  public func lastIndex(beforeNewest bytes: Int) -> LogIndex {
    var kept = 0
    var before = lastIndex
    for index in segments.indices.reversed() {
      if kept >= bytes { return before }
      kept += segments[index].end
      let range = contents.ranges[index]
      if !range.positions.isEmpty { before = LogIndex(range.firstIndex.rawValue - 1) }
    }
    return contents.base
  }
}
