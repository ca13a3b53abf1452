internal import KeelsonEnvironment
internal import KeelsonSnapshotFile
public import KeelsonStorage

/// The size of the engine's files before and after defragmentation, in bytes.
public struct ReclaimedSpace: Hashable, Sendable {
  public var before: Int64
  public var after: Int64
}

extension DataDirectory {
  /// Defragments the engine of a stopped member: rewrites its files without overwritten and deleted data.
  ///
  /// The logical contents do not change, and the log is not read. Cost: the whole engine is read and written once, and
  /// both copies need disk space meanwhile.
  /// - Throws: `MemberError.locked` if a member runs there, `.file` if the directory holds no member of Keelson,
  ///   `.damaged`.
  public static func reclaim(at path: String) throws(MemberError) -> ReclaimedSpace {
    let directory = DataDirectory(path)
    if EtcdDirectory.isOne(path) {
      throw .file(reason: "\(path) is a data directory of etcd, which etcdutl defragments")
    }
    // Check before locking, because locking creates the directory.
    guard (try? directory.files.exists(directory.memberPath)) == true else {
      throw .file(reason: "there is no member in \(path)")
    }
    do throws(StorageError) {
      let (before, after) = try directory.reclaim()
      return ReclaimedSpace(before: before, after: after)
    } catch {
      throw MemberError(error)
    }
  }
}
