package import KeelsonDescriptors

/// A backup that is written under a hidden name, and renamed by `publish`.
package typealias BackupFile = PartialFile<BackupFailure>

extension BackupFile {
  /// Creates the temporary file for a backup that will be published as `name`.
  package convenience init(_ name: String, in folder: String) throws(BackupFailure) {
    try self.init(stem: folder + "/." + name) { BackupFailure($0, $1) }
  }
}
