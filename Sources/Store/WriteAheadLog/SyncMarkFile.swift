internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import Synchronization

/// The file that records how far the log is synced. It has two slots in separate blocks, written alternately, so a torn
/// write leaves the previous record intact.
///
/// If only the end of a log is damaged, and no majority can repair it, an operator may remove this file. The member then
/// starts without its latest writes. That does not help if the engine has those writes, as after a clean stop.
final class SyncMarkFile: Sendable {
  private struct State {
    var file: (any File)?
    var last: SyncMark?
    /// The slot that was written last, 0 or 1.
    var slot = 0
  }

  /// The file name, which earlier releases ignore.
  static let name = "sync.mark"
  private static let slotBytes = 4_096

  private let directory: String
  private let fileSystem: any FileSystem
  /// Holds the directory lock until a pending write of this file is done, even if the log is closed earlier.
  private let lock: any DirectoryLock
  private let state: Mutex<State>

  /// Reads both slots of the file in a log directory without changing anything. An unreadable slot is ignored.
  init(_ log: SegmentDirectory) throws(FileError) {
    directory = log.path
    fileSystem = log.fileSystem
    lock = log.lock
    var found = State()
    do throws(FileError) {
      let file = try log.fileSystem.open(log.pathOf(Self.name), .readWrite)
      found.file = file
      for slot in 0..<2 {
        let offset = Int64(slot * Self.slotBytes)
        guard let mark = SyncMark(try file.readMark(at: offset)) else { continue }
        if let last = found.last, last.number > mark.number { continue }
        found.last = mark
        found.slot = slot
      }
    } catch {
      guard case .notFound = error else { throw error }
    }
    state = Mutex(found)
  }

  /// Removes the `sync.mark` file of an earlier log. The next sync of the directory makes that durable.
  static func remove(from log: SegmentDirectory) throws(FileError) {
    do throws(FileError) {
      try log.fileSystem.remove(log.pathOf(name))
    } catch {
      guard case .notFound = error else { throw error }
    }
  }

  var last: SyncMark? { state.withLock { $0.last } }

  /// Durably records a synced position, unless a later one is recorded. The data that it covers must already be synced.
  func write(_ mark: SyncMark) throws(FileError) {
    try state.withLock { state throws(FileError) in
      if let last = state.last, last.number >= mark.number { return }
      let slot = 1 - state.slot
      let file: any File
      if let open = state.file { file = open } else { file = try make() }
      try file.write(mark.encoded(), at: Int64(slot * Self.slotBytes))
      try file.synchronizeData()
      if state.file == nil { try fileSystem.synchronizeDirectory(directory) }
      state.file = file
      state.last = mark
      state.slot = slot
    }
  }

  private func make() throws(FileError) -> any File {
    let path = directory + "/" + Self.name
    // An earlier attempt may have left the file behind on a full disk.
    if try fileSystem.exists(path) { try fileSystem.remove(path) }
    let file = try fileSystem.open(path, .create)
    try file.write(Bytes(repeating: 0, count: 2 * Self.slotBytes), at: 0)
    return file
  }
}

extension File {
  fileprivate func readMark(at offset: Int64) throws(FileError) -> Bytes {
    do throws(FileError) {
      return try read(SyncMark.byteCount, at: offset)
    } catch {
      if error.isLostContent { return [] }
      throw error
    }
  }
}
