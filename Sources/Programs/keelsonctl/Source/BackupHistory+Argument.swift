internal import Glibc
internal import KeelsonRecovery

extension BackupHistory {
  /// Opens the file of `--snapshot`. One that cannot be read has another exit code than a damaged one.
  init(snapshotArgument path: String) throws {
    guard unsafe access(path, R_OK) == 0 else { throw Failure.ofSystem(path) }
    try self.init(snapshot: path)
  }
}
