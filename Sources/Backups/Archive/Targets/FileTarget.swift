internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
public import KeelsonPrimitives

/// A backup target in a local or mounted directory.
public struct FileTarget: BackupTarget {
  /// The number of bytes that backups leave free, because the store may be on the same file system.
  package static let reserveBytes: Int64 = 64 << 20

  private let root: String
  private let mustExist: Bool
  private let files = LinuxFileSystem()

  /// - Parameter mustExist: whether a missing directory is an error, as that of a share that is not mounted. Otherwise it
  ///   is created at the first write.
  public init(path: String, mustExist: Bool) { (root, self.mustExist) = (path, mustExist) }

  public var description: String { "file://" + root }
  public var clockSkew: Int64 { 0 }
  public var isVersioned: Bool { false }

  public func upload(_ name: String) throws -> any TargetUpload {
    let parts = name.split(separator: "/").map(String.init)
    let directory = ([root] + parts.dropLast()).joined(separator: "/")
    try checkRoot()
    if parts.count > 1 { try createForService(root + "/" + parts[0]) }
    let isNew = Self.status(of: directory) == nil
    try files.createDirectory(directory)
    if isNew, let owner = memberOwning(directory + "/.."), parts.count > 2 {
      _ = unsafe lchown(directory, owner.st_uid, owner.st_gid)
    }
    let upload = try Upload(name: parts[parts.count - 1], directory: directory)
    if let owner = memberOwning(directory) {
      upload.file.setOwner(owner.st_uid, group: owner.st_gid)
    }
    return upload
  }

  public func replace(_ name: String, _ bytes: Bytes) throws { try put(name, bytes) }

  /// The account of the systemd unit, if this machine has it.
  private static let serviceUser = unsafe getpwnam("keelson")?.pointee.pw_uid

  /// Creates a timeline's directory for the service, if root writes to its target before it does.
  /// Any other owner of the target may be no member, and must not get the store's secrets.
  private func createForService(_ directory: String) throws {
    guard let owner = memberOwning(root), owner.st_uid == Self.serviceUser,
      Self.status(of: directory) == nil
    else { return }

    try files.createDirectory(directory)
    _ = unsafe lchown(directory, owner.st_uid, owner.st_gid)
  }

  /// Returns the owner of a member's directory, who must be able to use what root adds to it.
  private func memberOwning(_ directory: String) -> stat? {
    guard geteuid() == 0, let owner = Self.status(of: directory), owner.st_uid != 0,
      owner.st_uid == Self.status(of: root)?.st_uid
    else { return nil }
    return owner
  }

  public func read(_ name: String, _ range: Range<Int64>) throws -> Bytes {
    do throws(FileError) {
      return try files.open("\(root)/\(name)", .read).read(range.count, at: range.lowerBound)
    } catch .notFound {
      throw BackupFailure(description: "\(root)/\(name) does not exist", kind: .notFound)
    } catch {
      throw BackupFailure(description: "\(error)", kind: .unreadable)
    }
  }

  public func list(_ directory: String, after start: String, until end: String?) throws
    -> [TargetObject]
  {
    try names(in: directory).filter { !$0.hasPrefix(".") && $0 > start }.compactMap { name in
      // A concurrent prune may have deleted the file.
      guard let status = Self.status(of: "\(root)/\(directory)/\(name)") else { return nil }
      // Unlike the modification time, this one also shows a change of owner or mode.
      let changed = status.st_ctim.tv_sec &* 1_000 &+ status.st_ctim.tv_nsec / 1_000_000
      return TargetObject(name: name, byteCount: Int64(status.st_size), modified: Int64(changed))
    }
  }

  private static func status(of path: String) -> stat? {
    var status = stat()
    return unsafe stat(path, &status) == 0 ? status : nil
  }

  public func directories() throws -> [String] { try names(in: "") }

  public func delete(_ name: String) throws {
    let path = "\(root)/\(name)"
    if unsafe unlink(path) != 0, errno != ENOENT { throw BackupFailure("remove", path) }
  }

  public func abortUploads(in directory: String, before seconds: Int64) throws {
    for name in try names(in: directory)
    where name.hasPrefix(".") && name.hasSuffix(AtomicFile.ending) {
      guard let status = Self.status(of: "\(root)/\(directory)/\(name)"),
        status.st_mtim.tv_sec < seconds
      else { continue }
      try delete("\(directory)/\(name)")
    }
  }

  private func names(in directory: String) throws -> [String] {
    do {
      return try files.list("\(root)/\(directory)")
    } catch {
      guard case .notFound = error else { throw error }
      try checkRoot()
      return []
    }
  }

  private func checkRoot() throws {
    guard mustExist, try !files.exists(root) else { return }
    throw BackupFailure(
      description: "the directory \(root) does not exist: create it, or mount its volume")
  }

  private struct Upload: TargetUpload {
    let name: String
    let directory: String
    let file: BackupFile

    init(name: String, directory: String) throws {
      (self.name, self.directory) = (name, directory)
      file = try BackupFile(name, in: directory)
    }

    func append(_ bytes: Bytes) throws {
      if let free = LinuxFileSystem.freeBytes(at: directory),
        free - Int64(bytes.count) < FileTarget.reserveBytes
      {
        throw BackupFailure(description: "no room in \(directory): \(free) bytes are free")
      }
      try file.write(bytes)
    }

    func complete() throws {
      try file.finish()
      try file.publish(as: name)
    }
  }
}
