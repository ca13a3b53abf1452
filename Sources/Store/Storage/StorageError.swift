public import KeelsonEngine
public import KeelsonMVCC
public import KeelsonWriteAheadLog

/// Why a data directory could not be created, read or opened.
public enum StorageError: Error, Hashable, Sendable {
  /// A later release wrote the directory.
  case newerFormat(directory: String, version: Int)
  /// Another process uses the directory.
  case locked(directory: String)
  /// The directory holds data that must not be overwritten.
  case notEmpty(directory: String)
  /// The directory is an etcd data directory.
  case ofEtcd(directory: String)
  /// Stored data is corrupt. `reason` names the file.
  case damaged(reason: String)
  case file(reason: String)

  public init(_ error: StoreError) { self.init(EngineError(error)) }

  public init(_ error: EngineError) {
    switch error {
    case .corrupt(let detail):
      self = .damaged(reason: "the engine's data is damaged: \(detail)")
    case .locked(let detail): self = .locked(directory: detail)
    case .noSpace(let detail):
      self = .file(
        reason: "the disk is too full for the engine: \(detail); free space or enlarge the volume")
    case .failed(let detail):
      self = .file(reason: "the engine cannot be opened: \(detail)")
    }
  }

  public init(_ error: LogError, directory: String) {
    switch error {
    case .damaged: self = .damaged(reason: "\(error)")
    case .newerFormat(_, let version):
      self = .newerFormat(directory: directory, version: Int(version))
    case .locked(let directory): self = .locked(directory: directory)
    case .notEmpty(let directory): self = .notEmpty(directory: directory)
    default: self = .file(reason: "\(error)")
    }
  }
}

extension EngineError {
  init(_ error: StoreError) {
    switch error {
    case .corrupt(let detail): self = .corrupt(detail: detail)
    case .engineFull(let detail): self = .noSpace(detail: detail)
    case .engineFailed(let detail): self = .failed(detail: detail)
    default: self = .corrupt(detail: "the store cannot be opened: \(error)")
    }
  }
}
