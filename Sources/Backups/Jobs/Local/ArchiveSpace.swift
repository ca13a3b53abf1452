internal import Glibc
internal import KeelsonArchive
internal import KeelsonDescriptors
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonStorage
internal import Synchronization

/// Keeps a directory of backups within its share of the disk, by deleting the oldest ones.
///
/// It prunes beside the archive job, as `keelsonctl backup prune` does. So it needs neither a leader
/// nor a lock that a long backup holds.
final class ArchiveSpace: Sendable {
  /// The time after the last backup had to go, in which nothing is written.
  private struct Pause {
    /// The allowance that ends the pause.
    var neededBytes: Int64
    /// When to try again with less, because the store may have shrunk.
    var retry: MonotonicTime
  }

  private struct Ledger {
    /// The size at the last scan. Deletions by the job count only from the next one.
    var scannedBytes: Int64 = 0
    var writtenBytes: Int64 = 0
    var pause: Pause?

    var usedBytes: Int64 { scannedBytes + writtenBytes }
  }

  /// What other threads read, without waiting for a deletion.
  struct Summary {
    var usedBytes: Int64 = 0
    var allowance: Int64 = 0
    var isPaused = false
    /// Counts how often everything was deleted.
    var generation: UInt64 = 0
  }

  private static let retryInterval = Duration.seconds(3_600)
  private static let neededBytesMin: Int64 = 1 << 20

  let archive: Archive
  /// The timeline that is being written. It is the last to lose backups.
  let current = Mutex<TimelineID?>(nil)
  private let path: String
  private let disk: @Sendable () -> DiskSpace?
  private let now: @Sendable () -> MonotonicTime
  private let ledger = Mutex(Ledger())
  private let published = Mutex(Summary())

  init(
    path: String, now: @escaping @Sendable () -> MonotonicTime,
    disk: @escaping @Sendable () -> DiskSpace?
  ) {
    self.path = path
    self.now = now
    self.disk = disk
    archive = Archive(FileTarget(path: path, mustExist: false), keys: ArchiveKeys())
    rescan()
  }

  var summary: Summary { published.withLock { $0 } }

  /// The bytes that were written since the directory was last measured.
  var unscannedBytes: Int64 { ledger.withLock { $0.writtenBytes } }

  func rescan() {
    ledger.withLock { ledger in
      scan(&ledger)
      publish(ledger)
    }
  }

  /// Deletes backups until the archive and `bytes` more are within the allowance.
  /// - Returns: whether those bytes may be written.
  @discardableResult
  func makeRoom(for bytes: Int64 = 0) -> Bool {
    ledger.withLock { ledger in
      defer { publish(ledger) }
      if let pause = ledger.pause {
        let allowance = allowance(ledger)
        let isDue = now() >= pause.retry && allowance >= Self.neededBytesMin
        guard allowance >= pause.neededBytes || isDue else { return false }
        ledger.pause = nil
      }

      if !fits(bytes, ledger) { scan(&ledger) }
      while !fits(bytes, ledger) {
        guard (try? deleteOldest()) == true else {
          let neededBytes = ledger.usedBytes + bytes
          deleteAll(&ledger, needing: neededBytes)
          return false
        }
        scan(&ledger)
      }
      ledger.writtenBytes += bytes
      return true
    }
  }

  /// Deletes the timelines that the retention has passed, such as those from before a restore.
  /// - Parameter isWritten: whether a job writes here. Its timeline must then cover the period first.
  func expire(_ catalogs: [TimelineCatalog], before limit: WallTime, isWritten: Bool) {
    let own = current.withLock { $0 }
    let start = catalogs.first { $0.timeline == own }?.backups.first?.time
    for catalog in catalogs where catalog.timeline != own {
      guard let end = isWritten ? start : catalog.ranges.last?.endTime, end < limit else {
        continue
      }
      try? remove(catalog.timeline)
    }
  }

  private func allowance(_ ledger: Ledger) -> Int64 {
    disk()?.allowance(using: ledger.usedBytes) ?? 0
  }

  private func fits(_ bytes: Int64, _ ledger: Ledger) -> Bool {
    ledger.usedBytes + bytes < allowance(ledger)
  }

  private func publish(_ ledger: Ledger) {
    let allowance = allowance(ledger)
    published.withLock {
      $0.usedBytes = ledger.usedBytes
      $0.allowance = allowance
      $0.isPaused = ledger.pause != nil
    }
  }

  /// Deletes the oldest full backup with the changes up to the next one, but not the last backup.
  /// - Returns: whether there was one to delete.
  private func deleteOldest() throws -> Bool {
    let (catalogs, own) = (try archive.catalogs(), current.withLock { $0 })
    guard let catalog = catalogs.first(where: { $0.timeline != own }) ?? catalogs.first else {
      return false
    }

    var policy = RetentionPolicy()
    policy.count = max(1, catalog.backups.count { !$0.origin.schedule.isEmpty } - 1)
    let name = ArchiveSchedule.defaultName
    let plan = PrunePlan(catalog, policies: [name: policy], fallback: name, isGradual: false)
    if plan.backups.isEmpty {
      if catalog.timeline == own { return false }
      try remove(catalog.timeline)
    } else {
      try archive.delete(plan)
    }
    return true
  }

  private func deleteAll(_ ledger: inout Ledger, needing bytes: Int64) {
    ledger.pause = Pause(
      neededBytes: max(2 * bytes, Self.neededBytesMin), retry: now() + Self.retryInterval)
    // The job must stop before it sees that its objects are gone.
    published.withLock {
      $0.isPaused = true
      $0.generation += 1
    }
    for name in Directory.names(in: path) ?? [] {
      try? LinuxFileSystem().removeTree("\(path)/\(name)")
    }
    scan(&ledger)
  }

  private func remove(_ timeline: TimelineID) throws {
    try LinuxFileSystem().removeTree("\(path)/\(timeline)")
  }

  private func scan(_ ledger: inout Ledger) {
    ledger.scannedBytes = Self.size(of: path)
    ledger.writtenBytes = 0
  }

  /// Returns the disk space of the files below a directory. It follows no links.
  private static func size(of directory: String) -> Int64 {
    (Directory.names(in: directory) ?? []).reduce(0) { total, name in
      var status = stat()
      let path = "\(directory)/\(name)"
      guard unsafe lstat(path, &status) == 0 else { return total }
      let isDirectory = status.st_mode & S_IFMT == S_IFDIR
      return total + (isDirectory ? size(of: path) : Int64(status.st_blocks) * 512)
    }
  }
}

/// The directory of an `ArchiveSpace` as a target, which makes room before each write.
struct BoundedTarget: BackupTarget {
  let space: ArchiveSpace

  private var files: any BackupTarget { space.archive.target }

  var description: String { files.description }
  var clockSkew: Int64 { 0 }
  var isVersioned: Bool { false }

  func upload(_ name: String) throws -> any TargetUpload {
    Upload(file: try files.upload(name), space: space)
  }

  func replace(_ name: String, _ bytes: Bytes) throws { try put(name, bytes) }

  func read(_ name: String, _ range: Range<Int64>) throws -> Bytes { try files.read(name, range) }

  func list(_ directory: String, after start: String, until end: String?) throws -> [TargetObject] {
    try files.list(directory, after: start, until: end)
  }

  func directories() throws -> [String] { try files.directories() }

  func delete(_ name: String) throws { try files.delete(name) }

  func abortUploads(in directory: String, before seconds: Int64) throws {
    try files.abortUploads(in: directory, before: seconds)
  }

  private struct Upload: TargetUpload {
    let file: any TargetUpload
    let space: ArchiveSpace

    func append(_ bytes: Bytes) throws {
      guard space.makeRoom(for: Int64(bytes.count)) else {
        throw BackupFailure(description: LocalArchive.noRoom)
      }
      try file.append(bytes)
    }

    func complete() throws { try file.complete() }
  }
}
