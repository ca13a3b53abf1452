internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import Synchronization

/// Makes small synced writes in a directory, to find a hung disk that is otherwise idle (ADR 56).
///
/// It has a thread of its own. One write is in flight at most, and all callers share it.
/// Thread-safe.
final class DiskProbe: Sendable {
  private struct State {
    var isRequested = false
    var isStopping = false
    var attempts: UInt64 = 0
    var isWriting = false
    var completedWrites: UInt64 = 0
    var isFull = false
  }

  private static let fileName = "disk-probe"
  /// The longest time between two writes of a member that has peers.
  private static let period = Duration.seconds(5)
  /// The shortest time between two writes. Clients can request them without authentication.
  private static let pause = Duration.milliseconds(20)

  /// The free space that a member needs to go on: a segment of the log, or a flush of the engine.
  private static let freeBytesMin: Int64 = 64 << 20

  private let directory: String
  private let path: String
  private let files: any FileSystem
  private let syncs: Bool
  private let state = Mutex(State())
  private let wake = FutexSignal()

  init(directory: String, files: any FileSystem, syncs: Bool) {
    self.directory = directory
    path = directory + "/" + Self.fileName
    self.files = files
    self.syncs = syncs
  }

  /// The number of writes that have succeeded.
  var completedWrites: UInt64 { state.withLock { $0.completedWrites } }

  /// Whether the disk lacked space at the last write, which succeeds anyway because it overwrites.
  var isFull: Bool { state.withLock { $0.isFull } }

  /// The number of the write in flight, if any.
  var pendingWrite: UInt64? { state.withLock { $0.isWriting ? $0.attempts : nil } }

  /// Starts a write soon, unless one is in flight.
  func request() {
    state.withLock { $0.isRequested = true }
    wake.signal()
  }

  /// Writes on request until `stop`, and also periodically while `isPeriodic` returns true.
  func run(clock: any Clock, isPeriodic: () -> Bool) {
    var file: (any File)?
    var last = clock.now()
    while !state.withLock({ $0.isStopping }) {
      let isRequested = state.withLock { $0.isRequested }
      let remaining = last + (isRequested ? Self.pause : Self.period) - clock.now()
      if remaining > .zero {
        wake.wait(timeoutNanoseconds: remaining.saturatingNanoseconds)
        continue
      }

      if isRequested || isPeriodic() { write(to: &file) }
      last = clock.now()
    }
  }

  func stop() {
    state.withLock { $0.isStopping = true }
    wake.signal()
  }

  private func write(to file: inout (any File)?) {
    state.withLock { state in
      state.attempts += 1
      state.isWriting = true
    }

    do throws(FileError) {
      if file == nil { file = try createFile() }
      try file?.write([0], at: 0)
      if syncs { try file?.synchronizeData() }
    } catch {
      // The log and the engine report their own errors. Here, the proof is only missing.
      file = nil
    }

    let hasSucceeded = file != nil
    let freeBytes = LinuxFileSystem.freeBytes(at: directory) ?? .max
    state.withLock { state in
      state.isFull = freeBytes < Self.freeBytesMin
      state.isWriting = false
      state.isRequested = false
      state.completedWrites += hasSucceeded ? 1 : 0
    }
  }

  /// The file stays open, because overwriting a block does not wait for the file system's journal.
  /// It has no name, so no check or copy of the directory sees it.
  private func createFile() throws(FileError) -> any File {
    // A crash may have left the name behind.
    if try files.exists(path) { try files.remove(path) }
    let file = try files.open(path, .create)
    try files.remove(path)
    return file
  }
}
