internal import KeelsonEngine
internal import KeelsonLinuxEnvironment
public import KeelsonStorage
internal import KeelsonWriteAheadLog

public typealias DataDirectory = KeelsonStorage.DataDirectory

extension DataDirectory {
  /// Creates a data directory on the local file system, with RocksDB as the engine.
  ///
  /// - Parameters:
  ///   - syncsLog: whether the log is synced, and therefore records its synced position.
  ///   - isTemporary: whether the engine is in memory instead.
  package init(
    _ path: String, separateLog: String? = nil,
    segmentBytes: Int = LogConfiguration.defaultSegmentBytes, syncsLog: Bool = true,
    isTemporary: Bool = false
  ) {
    self.init(
      path, separateLog: separateLog,
      layout: LogConfiguration(segmentBytes: segmentBytes, salt: 0, keepsMarks: syncsLog),
      files: LinuxFileSystem(),
      engines: isTemporary
        ? MemoryEngineFactory(on: LinuxFileSystem()) : RocksEngineFactory(),
      entropy: LinuxEntropy())
  }
}

private final class RocksEngineFactory: EngineFactory {
  func create(_ path: String) throws(EngineError) -> any Engine {
    try RocksEngine(directory: path, options: options)
  }

  func openReadOnly(_ path: String) throws(EngineError) -> any Engine {
    try RocksEngine(readOnly: path, options: options)
  }

  private var options: RocksEngine.Options {
    var options = RocksEngine.Options()
    // The memtables take up to 120 MiB. That shrinks below 2 GiB of memory, to 24 MiB with 512 MiB.
    let memory = ResourceLimits.present.budgetBytes
    options.memtableBytes = min(options.memtableBytes, max(4 << 20, memory / 64))
    return options
  }
}

extension MemberError {
  init(_ error: StorageError) {
    self =
      switch error {
      case .newerFormat(let directory, let version):
        .newerFormat(directory: directory, version: version)
      case .locked(let directory): .locked(directory: directory)
      case .notEmpty(let directory): .notEmpty(directory: directory)
      case .ofEtcd(let directory): .ofEtcd(directory: directory)
      case .damaged(let reason): .damaged(reason: reason)
      case .file(let reason): .file(reason: reason)
      }
  }

  init(_ error: EngineError) { self.init(StorageError(error)) }
}
