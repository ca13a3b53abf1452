internal import KeelsonEnvironment
public import KeelsonPrimitives

/// A durable log of entries and hard states, in segment files of one directory.
///
/// Entries, hard states and truncations are buffered, and `sync` makes all of them durable at once: after a
/// crash the log holds either all or nothing of what one `sync` wrote. Reads see what is buffered too.
///
/// After a failed write or sync, the state on disk is unknown, so every call throws `failed` until the log is reopened.
/// One thread uses a log at a time.
public final class WriteAheadLog {
  /// The segments in order; the last one is written to.
  var segments: [Segment]
  /// The file positions of the durable entries, followed by those of the buffered ones.
  var contents: EntryLocations
  var directory: SegmentDirectory
  let buffer = RecordBuffer()
  /// The failure that made the log unusable, if any.
  var failure: String?
  /// The last entry, its term and the hard state, as of the last sync.
  private(set) var durable: (index: LogIndex, term: Term, hardState: HardState)
  let markFile: SyncMarkFile
  /// The last synced position that was written, or scheduled for writing, to the `sync.mark` file.
  var lastMark: SyncMark?
  /// Whether the recorded synced position (`lastMark`) covers all synced data.
  var isMarked: Bool
  private var hasNewHardState = false
  /// Whether the buffer has a truncation that is not yet durable.
  private var hasTruncation = false
  private var preparation: SegmentPreallocation?
  #if DEBUG || PLANTED_BUGS
    /// A deliberate bug that tests must detect.
    package var plantedBug: PlantedBug?
  #endif
  /// The file and offset of the last write since the log was opened, for tests that corrupt earlier data.
  package private(set) var lastWrite: (path: String, offset: Int)?

  init(
    directory: SegmentDirectory, segments: [Segment], contents: EntryLocations,
    markFile: SyncMarkFile
  ) {
    self.directory = directory
    self.segments = segments
    self.contents = contents
    durable = (contents.lastIndex, contents.lastTerm, contents.hardState)
    self.markFile = markFile
    lastMark = markFile.last
    isMarked = lastMark.map { $0.names(segments, contents.hardState) } ?? false
    self.contents.beginRange()
  }

  /// The index of the first entry, or `lastIndex + 1` if the log is empty.
  public var firstIndex: LogIndex { contents.base.next }
  /// The index of the last entry, buffered or durable, or `firstIndex - 1` if the log is empty.
  public var lastIndex: LogIndex { contents.lastIndex }
  /// The last entry as of the last sync.
  public var durableIndex: LogIndex { durable.index }
  /// The latest hard state, buffered or durable.
  public var hardState: HardState { contents.hardState }
  /// The entries that change the membership, in order.
  public var membershipEntries: [LogIndex] { contents.membershipEntries }
  /// The size of the records that await `sync`, excluding the hard state.
  public var bufferedBytes: Int { buffer.count }
  /// Whether `sync` would write anything.
  public var hasUnsynced: Bool { buffer.count > 0 || hasNewHardState }
  public var segmentCount: Int { segments.count }

  // MARK: Writing

  /// Buffers consecutive entries, which must directly follow the last entry of the log.
  ///
  /// Cost: a copy of the payloads. Writes and syncs automatically when `batchBytes` are buffered.
  public func append(contentsOf entries: some Sequence<LogEntry>) throws(LogError) {
    for entry in entries { try append(entry) }
  }

  /// Buffers one entry, which must follow the last.
  public func append(_ entry: LogEntry) throws(LogError) {
    try checkUsable()
    invariant(
      entry.index == lastIndex.next, "entry \(entry.index) follows entry \(lastIndex)")
    invariant(entry.payload.count <= 1 << 30, "a payload of \(entry.payload.count) bytes")
    if buffer.count + entry.payload.count > directory.configuration.batchBytes, buffer.count > 0 {
      try writeBuffer()
    }
    let offset = unsafe entry.payload.withUnsafeBytes {
      unsafe buffer.append(
        .entry, entryKind: entry.kind.rawValue, index: entry.index, term: entry.term, payload: $0)
    }
    contents.append(
      EntryPosition(
        offset: UInt32(offset), length: UInt32(entry.payload.count), term: entry.term),
      kind: entry.kind)
  }

  /// Buffers the hard state; only the latest before a `sync` is written.
  ///
  /// Its commit index must not be past the last entry at the time of the sync.
  public func setHardState(_ state: HardState) throws(LogError) {
    try checkUsable()
    if state == contents.hardState { return }
    contents.hardState = state
    hasNewHardState = true
  }

  /// Drops the entries from `index` on, from the buffer and from disk; durable with the next `sync`.
  ///
  /// `index` must be past the commit index. An index past the last entry changes nothing.
  public func truncateSuffix(from index: LogIndex) throws(LogError) {
    try checkUsable()
    if index > lastIndex { return }
    invariant(
      index > contents.base && index > hardState.commit,
      "a truncation from \(index), with \(contents.base) dropped and \(hardState.commit) committed")
    let before = LogIndex(index.rawValue - 1)
    guard let term = contents.term(at: before) else {
      fatalError("no term for entry \(before) in a log from \(firstIndex) to \(lastIndex)")
    }
    contents.truncate(from: index, previousTerm: term)
    _ = unsafe buffer.append(
      .truncation, index: index, term: term, payload: UnsafeRawBufferPointer(start: nil, count: 0))
    hasTruncation = true
  }

  /// Makes everything buffered durable, with one write and one sync. Does nothing if the buffer is empty.
  ///
  /// Appended entries may be acknowledged only after this returns. If the segment is full, a new one is created first,
  /// which costs one more file sync and a directory sync.
  public func sync() throws(LogError) {
    try checkUsable()
    invariant(
      hardState.commit <= lastIndex,
      "commit \(hardState.commit) is past the last entry \(lastIndex)")
    if hasUnsynced { try writeBuffer() }
  }

  private func writeBuffer() throws(LogError) {
    let state = appendHardState()
    do throws(FileError) {
      if segments[segments.count - 1].end + buffer.count > segments[segments.count - 1].capacity {
        try rollOver()
      }
      let active = segments.count - 1
      let segment = segments[active]
      buffer.seal(batch: segment.batches + 1, seed: segment.seed)
      try unsafe segment.file.write(buffer.bytes, at: Int64(segment.end))
      #if DEBUG || PLANTED_BUGS
        if plantedBug == .earlyMark { try markEarly(state) }
      #endif
      try segment.file.synchronizeData()
      contents.mergeLastRange(at: segment.end)
      lastWrite = (segment.file.path, segment.end)
      segments[active].end += buffer.count
      segments[active].batches += 1
    } catch {
      throw fail(error)
    }
    buffer.removeAll()
    durable = (lastIndex, contents.lastTerm, state)
    hasNewHardState = state != contents.hardState
    hasTruncation = false
    do { try noteSync() } catch { throw fail(error) }
  }

  /// Appends the hard state after the batch's entries, with its commit index clamped to the last entry. Returns the
  /// hard state that the batch makes durable.
  private func appendHardState() -> HardState {
    guard hasNewHardState else { return durable.hardState }
    var state = contents.hardState
    state.commit = min(state.commit, lastIndex)
    var vote = state.votedFor.rawValue.littleEndian
    unsafe withUnsafeBytes(of: &vote) {
      _ = unsafe buffer.append(.hardState, index: state.commit, term: state.term, payload: $0)
    }
    return state
  }

  private func rollOver() throws(FileError) {
    let last = segments[segments.count - 1]
    if let preparation, preparation.isDone {
      directory.addPrepared()
      self.preparation = nil
    }
    let header = SegmentHeader(
      isReset: false, isRecycled: false, sequence: last.header.sequence + 1,
      salt: directory.configuration.salt, previousIndex: durable.index,
      previousTerm: durable.term, hardState: durable.hardState, previousEnd: UInt64(last.end))
    segments.append(try directory.makeSegment(header, batchBytes: buffer.count))
    contents.insertRange()
  }

  // MARK: Truncating

  /// Drops the segments whose entries are all at or before `index`, and keeps some of their files for reuse.
  ///
  /// The active segment always stays, so the log may still start before `index`. Durable on return.
  public func truncatePrefix(through index: LogIndex) throws(LogError) {
    try checkUsable()
    // Sync a buffered suffix truncation first: until it is durable, recovery still needs the entries that it dropped.
    if hasTruncation { try writeBuffer() }
    while segments.count > 1, contents.dropFirstRange(through: index) {
      let dropped = segments.removeFirst()
      do {
        try directory.retire(dropped.header.sequence, capacity: dropped.capacity)
      } catch {
        throw fail(error)
      }
    }
  }

  /// Drops everything except the hard state, and continues after a snapshot whose last entry is `index`. The reset and
  /// any buffered hard state are durable on return.
  public func reset(to index: LogIndex, term: Term) throws(LogError) {
    try checkUsable()
    let last = segments[segments.count - 1]
    let state = contents.hardState
    invariant(
      state.commit <= index, "a snapshot at \(index), with \(state.commit) committed already")
    let header = SegmentHeader(
      isReset: true, isRecycled: false, sequence: last.header.sequence + 1,
      salt: directory.configuration.salt, previousIndex: index, previousTerm: term,
      hardState: state, previousEnd: 0)
    do {
      let segment = try directory.makeSegment(header, batchBytes: 0)
      for old in segments { try directory.retire(old.header.sequence, capacity: old.capacity) }
      segments = [segment]
    } catch {
      throw fail(error)
    }
    buffer.removeAll()
    hasNewHardState = false
    hasTruncation = false
    durable = (index, term, state)
    contents = EntryLocations(base: index, baseTerm: term, hardState: state)
    contents.beginRange()
    contents.beginRange()
    do { try noteSync() } catch { throw fail(error) }
  }

  // MARK: The next segment

  /// Returns a task that preallocates the next segment, to run on any thread. Nil if one is ready or in progress.
  ///
  /// Cheap enough to call after every `sync`.
  public func beginPreparation() -> SegmentPreallocation? {
    if failure != nil || !directory.spares.isEmpty { return nil }
    if let preparation, !preparation.hasFailed { return nil }
    let work = SegmentPreallocation(
      directory: directory.path, fileSystem: directory.fileSystem,
      bytes: directory.configuration.segmentBytes, lock: directory.lock)
    preparation = work
    return work
  }

  /// Preallocates the next segment on the calling thread.
  public func prepareNextSegment() { beginPreparation()?.run() }

  // MARK: Failing

  func checkUsable() throws(LogError) {
    if let failure { throw .failed(earlier: failure) }
  }

  private func fail(_ error: FileError) -> LogError {
    failure = error.description
    return LogError(error, directory: directory.path)
  }
}
