internal import KeelsonEnvironment
public import KeelsonPrimitives

/// A durable log of entries and hard states, in segment files of one directory.
///
/// Entries, hard states and truncations are buffered, and `sync` makes all of them durable at once: after a
/// crash the log holds either all or nothing of what one `sync` wrote. Reads see what is buffered too.
///
/// After a failed write or sync, the state on disk is unknown, so every call throws `failed` until the log is reopened.
/// One thread uses a log at a time, but another may run its `LogWrite`.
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
  var durable: (index: LogIndex, term: Term, hardState: HardState)
  let markFile: SyncMarkFile
  /// The last synced position that was written, or scheduled for writing, to the `sync.mark` file.
  var lastMark: SyncMark?
  /// Whether the recorded synced position (`lastMark`) covers all synced data.
  var isMarked: Bool
  var hasNewHardState = false
  /// The dropped segments whose files the next write removes.
  var retired: [Segment] = []
  /// The write that has begun, and whose result the log has not yet taken in.
  public internal(set) var currentWrite: LogWrite?
  /// Whether `removeSpares` has been called, and no write has removed the files yet.
  public internal(set) var isRemovingSpares = false
  private var preparation: SegmentPreallocation?
  #if DEBUG || PLANTED_BUGS
    /// A deliberate bug that tests must detect.
    package var plantedBug: PlantedBug?
  #endif
  /// The file and offset of the last write since the log was opened, for tests that corrupt earlier data.
  package internal(set) var lastWrite: (path: String, offset: Int)?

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

  /// Returns whether `append` would only buffer an entry, without syncing the earlier ones.
  public func hasRoom(for entry: LogEntry) -> Bool {
    buffer.count == 0 || buffer.count + entry.payload.count <= directory.configuration.batchBytes
  }

  /// Buffers one entry, which must follow the last.
  public func append(_ entry: LogEntry) throws(LogError) {
    try checkWritable()
    invariant(
      entry.index == lastIndex.next, "entry \(entry.index) follows entry \(lastIndex)")
    invariant(entry.payload.count <= 1 << 30, "a payload of \(entry.payload.count) bytes")
    if !hasRoom(for: entry) {
      makeWrite()
      try finishWrite()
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
    try checkWritable()
    if state == contents.hardState { return }
    contents.hardState = state
    hasNewHardState = true
  }

  /// Drops the entries from `index` on, from the buffer and from disk; durable with the next `sync`.
  ///
  /// `index` must be past the commit index. An index past the last entry changes nothing.
  public func truncateSuffix(from index: LogIndex) throws(LogError) {
    try checkWritable()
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
  }

  // MARK: Truncating

  /// Drops the segments whose entries are all at or before `index`. The next write removes their
  /// files, or keeps them for reuse.
  ///
  /// The active segment always stays, so the log may still start before `index`.
  public func dropPrefix(through index: LogIndex) {
    while segments.count > 1, contents.dropFirstRange(through: index) {
      retired.append(segments.removeFirst())
    }
  }

  /// Drops the segments whose entries are all at or before `index`, and syncs the log.
  public func truncatePrefix(through index: LogIndex) throws(LogError) {
    dropPrefix(through: index)
    try sync()
  }

  /// Drops everything except the hard state, and continues after a snapshot whose last entry is `index`. The reset and
  /// any buffered hard state are durable on return.
  public func reset(to index: LogIndex, term: Term) throws(LogError) {
    try checkWritable()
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
      retired += segments
      segments = [segment]
    } catch {
      throw fail(error)
    }
    buffer.removeAll()
    hasNewHardState = false
    durable = (index, term, state)
    contents = EntryLocations(base: index, baseTerm: term, hardState: state)
    contents.beginRange()
    contents.beginRange()
    isMarked = false
    makeWrite()
    try finishWrite()
  }

  // MARK: The next segment

  /// Returns a task that preallocates the next segment, to run on any thread. Nil if one is ready or in progress.
  ///
  /// Cheap enough to call after every `sync`.
  public func beginPreparation() -> SegmentPreallocation? {
    if failure != nil || currentWrite != nil || !directory.spares.isEmpty { return nil }
    if let preparation, !preparation.hasFailed { return nil }
    let work = SegmentPreallocation(
      directory: directory.path, fileSystem: directory.fileSystem,
      bytes: directory.configuration.segmentBytes, lock: directory.lock)
    preparation = work
    return work
  }

  /// Preallocates the next segment on the calling thread.
  public func prepareNextSegment() { beginPreparation()?.run() }

  /// Adds the preallocated segment to the spare files, if it is ready.
  func adoptPreparedSegment() {
    guard let preparation, preparation.isDone else { return }
    directory.addPrepared()
    self.preparation = nil
  }

  /// Makes the next write remove the recycled and preallocated files, to free disk space.
  public func removeSpares() { isRemovingSpares = true }

  // MARK: Failing

  func checkUsable() throws(LogError) {
    if let failure { throw .failed(earlier: failure) }
  }

  func checkWritable() throws(LogError) {
    try checkUsable()
    invariant(currentWrite == nil, "the log is changed while it is being written")
  }

  func fail(_ error: FileError) -> LogError {
    failure = error.description
    return LogError(error, directory: directory.path)
  }
}
