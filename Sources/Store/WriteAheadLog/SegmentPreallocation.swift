internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import Synchronization

/// A task that prepares the next segment: a zero-filled file, written and synced ahead of its use.
///
/// With space that is only reserved, the first write to each extent changes file system metadata, which makes each sync
/// about 40% slower. The log keeps running during the task, and creates the segment itself if the task is late.
public final class SegmentPreallocation: Sendable {
  private enum State: Sendable { case idle, running, done, failed }

  /// The name of the file once it is ready.
  static let readyName = "next.zero"
  private static let unfinishedName = "next.tmp"
  private static let sliceBytes = 1024 * 1024

  private let directory: String
  private let fileSystem: any FileSystem
  private let bytes: Int
  /// Holds the directory lock until the task finishes, even if the log is closed earlier.
  private let lock: any DirectoryLock
  private let state = Mutex(State.idle)

  init(directory: String, fileSystem: any FileSystem, bytes: Int, lock: any DirectoryLock) {
    self.directory = directory
    self.fileSystem = fileSystem
    self.bytes = bytes
    self.lock = lock
  }

  /// Runs the task once, on any thread, blocking while the segment is written.
  ///
  /// Failures are not reported here. The log then creates the file itself, and reports the failure if it recurs.
  public func run() {
    let starts = state.withLock { state in
      guard state == .idle else { return false }
      state = .running
      return true
    }
    guard starts else { return }
    let unfinished = directory + "/" + Self.unfinishedName
    do {
      try fileSystem.open(unfinished, .create).preallocate(Int64(bytes))
      let file = try fileSystem.open(unfinished, .direct)
      try Self.writeZeroes(file, bytes: bytes, syncing: true)
      try fileSystem.rename(unfinished, to: directory + "/" + Self.readyName)
      try fileSystem.synchronizeDirectory(directory)
      state.withLock { $0 = .done }
    } catch {
      try? fileSystem.remove(unfinished)
      state.withLock { $0 = .failed }
    }
  }

  var isDone: Bool { state.withLock { $0 == .done } }
  var hasFailed: Bool { state.withLock { $0 == .failed } }

  /// Writes zeroes. With `syncing`, syncs after each chunk, so that the log's own syncs are not delayed for long.
  static func writeZeroes(_ file: any File, bytes: Int, syncing: Bool) throws(FileError) {
    // Aligned, so that direct I/O needs no copy.
    let zeroes = UnsafeMutableRawBufferPointer.allocate(
      byteCount: min(bytes, sliceBytes), alignment: FileAccess.directBlockBytes)
    defer { unsafe zeroes.deallocate() }
    unsafe _ = zeroes.initializeMemory(as: UInt8.self, repeating: 0)
    var offset = 0
    while offset < bytes {
      let count = min(zeroes.count, bytes - offset)
      unsafe try file.write(UnsafeRawBufferPointer(rebasing: zeroes[..<count]), at: Int64(offset))
      offset += count
      let isSliceEnd = offset % (4 * sliceBytes) == 0 || offset == bytes
      if syncing, isSliceEnd { try file.synchronizeData() }
    }
  }
}
