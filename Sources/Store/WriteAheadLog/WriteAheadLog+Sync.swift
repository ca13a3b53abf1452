internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// Making the buffer durable, on the caller's thread with `sync`, or on any thread with a `LogWrite`.
extension WriteAheadLog {
  /// Whether there are records to sync, or files to remove.
  public var needsWrite: Bool { hasUnsynced || !retired.isEmpty || isRemovingSpares }

  /// Makes everything buffered durable, with one write and one sync. Does nothing if the buffer is empty.
  ///
  /// Appended entries may be acknowledged only after this returns. If the segment is full, a new one is created first,
  /// which costs one more file sync and a directory sync.
  public func sync() throws(LogError) {
    try finishWrite()
    invariant(
      hardState.commit <= lastIndex,
      "commit \(hardState.commit) is past the last entry \(lastIndex)")
    if try beginWrite() != nil { try finishWrite() }
  }

  /// Returns the disk operations of a `sync`, or nil if there are none.
  ///
  /// Until `finishWrite`, the log may be read and its prefix may be dropped, but it takes no records.
  public func beginWrite() throws(LogError) -> LogWrite? {
    try checkWritable()
    return needsWrite ? makeWrite() : nil
  }

  /// Takes in the result of the write in progress, if there is one. Blocks unless that is done.
  public func finishWrite() throws(LogError) {
    try checkUsable()
    guard let work = currentWrite.take()?.result() else { return }
    if let failure = work.failure { throw fail(failure) }

    directory = work.directory
    if work.removesSpares { isRemovingSpares = false }
    if let batch = work.batch { didWrite(batch, to: work.active, with: work.hardState) }
    if let (mark, isDurable) = work.newMark {
      lastMark = mark
      isMarked = isDurable
    }
  }

  /// Starts a write, even if it has nothing to do but to record the synced position.
  @discardableResult
  func makeWrite() -> LogWrite {
    let hasBatch = hasUnsynced
    let state = appendHardState()
    let batch = hasBatch ? sealBatch() : nil
    if batch?.nextSegment != nil || isRemovingSpares { adoptPreparedSegment() }

    var work = LogWrite.Work(
      directory: directory, active: segments[segments.count - 1], hardState: state, batch: batch)
    work.mark = mark(for: state, nextSegment: batch?.nextSegment)
    swap(&work.retired, &retired)
    work.removesSpares = isRemovingSpares

    let write = LogWrite(work)
    currentWrite = write
    return write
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

  /// Seals the buffer for the active segment, or for the next one if it does not fit.
  private func sealBatch() -> LogWrite.Batch {
    let last = segments[segments.count - 1]
    if last.end + buffer.count <= last.capacity {
      buffer.seal(batch: last.batches + 1, seed: last.seed)
      return LogWrite.Batch(records: buffer, nextSegment: nil)
    }

    let header = SegmentHeader(
      isReset: false, isRecycled: false, sequence: last.header.sequence + 1,
      salt: directory.configuration.salt, previousIndex: durable.index,
      previousTerm: durable.term, hardState: durable.hardState, previousEnd: UInt64(last.end))
    buffer.seal(batch: 1, seed: header.seed)
    return LogWrite.Batch(records: buffer, nextSegment: header)
  }

  private func didWrite(_ batch: LogWrite.Batch, to segment: Segment, with state: HardState) {
    if batch.nextSegment == nil {
      segments[segments.count - 1] = segment
    } else {
      segments.append(segment)
      contents.insertRange()
    }
    let offset = segment.end - buffer.count
    contents.mergeLastRange(at: offset)
    lastWrite = (segment.file.path, offset)

    buffer.removeAll()
    durable = (lastIndex, contents.lastTerm, state)
    hasNewHardState = state != contents.hardState
    isMarked = false
  }
}
