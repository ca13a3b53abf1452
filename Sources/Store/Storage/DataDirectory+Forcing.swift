internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// The empty file `forced`, which shows that `--force-new-cluster` is spent.
///
/// It lies beside `member`, so that a flag that is left in does not act on restored data either.
extension DataDirectory {
  package static let forcedName = "forced"

  private var forcedPath: String { path + "/" + Self.forcedName }

  package var isForceSpent: Bool { (try? files.exists(forcedPath)) == true }

  package func setForceSpent(_ isSpent: Bool) throws(StorageError) {
    if isForceSpent == isSpent { return }
    do throws(FileError) {
      if isSpent { _ = try files.open(forcedPath, .create) } else { try files.remove(forcedPath) }
      try files.synchronizeDirectory(path)
    } catch {
      throw .file(reason: "\(error)")
    }
  }
}
