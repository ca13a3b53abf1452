public import KeelsonEnvironment
public import KeelsonPrimitives

extension WriteAheadLog {
  /// Locks a directory and opens its log, creating the directory and the log if needed.
  ///
  /// `durableMark` is the highest entry known to have been durable here: the engine's applied index. A torn write at
  /// the end was never acknowledged, and is truncated and reported. Any other mismatch throws `damaged` and changes
  /// nothing, as does a log that ends before `durableMark`, its own commit index or its recorded synced position.
  ///
  /// The caller must check that `recovery.firstIndex` is at most one past the applied index. Cost: that of a
  /// `ScannedLog`.
  public static func open(
    directory path: String, fileSystem: any FileSystem, configuration: LogConfiguration,
    durableMark: LogIndex = .zero
  ) throws(LogError) -> (log: WriteAheadLog, recovery: LogRecovery) {
    try open(
      ScannedLog(directory: path, fileSystem: fileSystem, configuration: configuration),
      durableMark: durableMark)
  }

  /// Opens a scanned log, like `open(directory:fileSystem:configuration:durableMark:)`. Each scan may be opened only
  /// once.
  public static func open(
    _ reading: ScannedLog, durableMark: LogIndex
  ) throws(LogError) -> (log: WriteAheadLog, recovery: LogRecovery) {
    do {
      var directory = reading.directory
      let recovery = reading.recovery
      try recovery.checkReaches(durableMark)
      try recovery.repair()
      try directory.cleanUp()
      if recovery.segments.isEmpty {
        let log = try begin(
          directory, reading.markFile, after: .zero, term: .zero, hardState: HardState())
        return (log, log.report(tornTail: recovery.tornTail))
      }
      let log = WriteAheadLog(
        directory: directory, segments: recovery.segments, contents: recovery.contents,
        markFile: reading.markFile)
      return (log, log.report(tornTail: recovery.tornTail))
    } catch {
      throw LogError(unknown: error, directory: reading.directory.path)
    }
  }

  /// Creates a log that starts after a snapshot whose last entry has `index` and `term`.
  ///
  /// Throws `notEmpty` if the directory holds a log. Durable on return.
  public static func create(
    directory path: String, fileSystem: any FileSystem, configuration: LogConfiguration,
    startingAfter index: LogIndex, term: Term, hardState: HardState
  ) throws(LogError) -> WriteAheadLog {
    invariant(
      hardState.commit <= index, "commit \(hardState.commit) is past the last entry \(index)")
    do throws(FileError) {
      var directory = try SegmentDirectory(
        path: path, fileSystem: fileSystem, configuration: configuration)
      if try directory.sequences().isEmpty {
        try directory.cleanUp()
        // An existing `sync.mark` file belongs to a deleted log.
        try SyncMarkFile.remove(from: directory)
        return try begin(
          directory, SyncMarkFile(directory), after: index, term: term, hardState: hardState)
      }
    } catch {
      throw LogError(error, directory: path)
    }
    throw .notEmpty(directory: path)
  }

  /// Creates a log with a fixed salt, for simulations in which no client forges records.
  package static func create(
    directory path: String, fileSystem: any SimulatedFileSystem, startingAfter index: LogIndex,
    term: Term, hardState: HardState
  ) throws(LogError) -> WriteAheadLog {
    try create(
      directory: path, fileSystem: fileSystem, configuration: LogConfiguration(salt: 1),
      startingAfter: index, term: term, hardState: hardState)
  }

  private static func begin(
    _ directory: consuming SegmentDirectory, _ markFile: SyncMarkFile, after index: LogIndex,
    term: Term, hardState: HardState
  ) throws(FileError) -> WriteAheadLog {
    let salt = directory.configuration.has(.saltlessLog) ? 0 : directory.configuration.salt
    let header = SegmentHeader(
      isReset: true, isRecycled: false, sequence: 1, salt: salt,
      previousIndex: index, previousTerm: term, hardState: hardState, previousEnd: 0)
    let segment = try directory.makeSegment(header, batchBytes: 0, isFirst: true)
    var contents = EntryLocations(base: index, baseTerm: term, hardState: hardState)
    contents.beginRange()
    return WriteAheadLog(
      directory: directory, segments: [segment], contents: contents, markFile: markFile)
  }

  private func report(tornTail: TornTail?) -> LogRecovery {
    LogRecovery(
      firstIndex: firstIndex, lastIndex: lastIndex, hardState: hardState,
      segments: segments.count, tornTail: tornTail)
  }
}
