internal import Glibc
internal import KeelsonDescriptors
internal import Synchronization

/// When a log file is rotated, and how long rotated files are kept.
public struct LogRotation: Sendable, Hashable {
  /// The size at which a file is rotated. Must be positive.
  public var maxBytes: Int
  /// The number of days that rotated files are kept. 0 means forever.
  public var maxAgeDays: Int
  /// The number of rotated files that are kept. 0 means all.
  public var maxBackups: Int
  /// Whether the names of rotated files use local time instead of UTC.
  public var usesLocalTime: Bool

  /// Creates rotation settings whose defaults match etcd's.
  public init(
    maxBytes: Int = 100 * 1_048_576, maxAgeDays: Int = 0, maxBackups: Int = 0,
    usesLocalTime: Bool = false
  ) {
    self.maxBytes = maxBytes
    self.maxAgeDays = maxAgeDays
    self.maxBackups = maxBackups
    self.usesLocalTime = usesLocalTime
  }
}

/// An append-only log file with optional rotation. As in etcd, `store.log` is rotated to
/// `store-2026-01-02T15-04-05.123.log`.
public final class LogFile: Sendable {
  private struct State {
    var descriptor: Int32
    var bytes: Int
    /// Whether the last line lacks its newline, after a crash or a full disk.
    var isTorn: Bool
  }

  private let path: String
  private let rotation: LogRotation?
  private let mode: mode_t
  private let state: Mutex<State>

  /// Opens or creates a file.
  /// - Parameter isPrivate: whether a new file is readable only by its owner, and not by the group.
  /// - Returns: nil on failure, with the reason in `errno`.
  public convenience init?(
    _ path: String, rotation: LogRotation? = nil, isPrivate: Bool = false
  ) {
    let mode: mode_t = isPrivate ? 0o600 : 0o640
    guard let state = Self.open(path, mode) else { return nil }
    self.init(path, rotation, mode, state)
  }

  private init(_ path: String, _ rotation: LogRotation?, _ mode: mode_t, _ state: State) {
    self.path = path
    self.rotation = rotation
    self.mode = mode
    self.state = Mutex(state)
  }

  /// Returns a log on standard output, which is never rotated. Nil if standard output is closed.
  public static func standardOutput() -> LogFile? { duplicating(STDOUT_FILENO) }

  /// Returns a log on standard error, like `standardOutput()`.
  public static func standardError() -> LogFile? { duplicating(STDERR_FILENO) }

  private static func duplicating(_ original: Int32) -> LogFile? {
    let descriptor = fcntl(original, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)
    return descriptor < 0 ? nil : LogFile("", nil, 0, state(of: descriptor))
  }

  deinit { _ = state.withLock { close($0.descriptor) } }

  /// Appends one or more lines, which are never split across files. Lines that cannot be written are dropped, because
  /// logging must not stop the store.
  /// - Returns: whether everything was written.
  @discardableResult
  public func write(_ lines: [UInt8]) -> Bool {
    state.withLock { state in
      if let rotation, state.bytes > 0, state.bytes + lines.count > rotation.maxBytes {
        rotate(rotation, &state)
      }
      let end = state.isTorn ? [UInt8(ascii: "\n")] : []
      if Descriptor.write(end + lines, to: state.descriptor) {
        state.isTorn = false
        state.bytes += end.count + lines.count
        return true
      }
      state = Self.state(of: state.descriptor)
      return false
    }
  }

  private static func open(_ path: String, _ mode: mode_t) -> State? {
    let descriptor = FileModes.open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, mode)
    return descriptor < 0 ? nil : state(of: descriptor)
  }

  /// Reads the size of an open file, and whether its last line is incomplete.
  private static func state(of descriptor: Int32) -> State {
    var state = State(descriptor: descriptor, bytes: 0, isTorn: false)
    var information = stat()
    guard unsafe fstat(descriptor, &information) == 0, information.st_size > 0 else {
      return state
    }
    state.bytes = Int(information.st_size)
    // The descriptor is write-only, so reopen the file for reading.
    let reader = unsafe Glibc.open("/proc/self/fd/\(descriptor)", O_RDONLY | O_CLOEXEC)
    if reader < 0 { return state }
    defer { close(reader) }
    var last: UInt8 = 0
    let isRead = unsafe pread(reader, &last, 1, information.st_size - 1) == 1
    state.isTorn = isRead && last != UInt8(ascii: "\n")
    return state
  }

  /// Rotates the file. Keeps the old file if a new one cannot be created.
  private func rotate(_ rotation: LogRotation, _ state: inout State) {
    let (folder, stem, ending) = parts
    let time = Timestamp.forFileName(usesLocalTime: rotation.usesLocalTime)
    let aside = "\(folder)\(stem)-\(time)\(ending)"
    // If the last rotation was in the same millisecond, keep using the file for now.
    guard unsafe access(aside, F_OK) != 0, unsafe rename(path, aside) == 0 else { return }
    guard let new = Self.open(path, mode) else {
      _ = unsafe rename(aside, path)
      return
    }
    close(state.descriptor)
    state = new
    removeOld(rotation)
  }

  /// The path, split into the directory with its trailing slash, the base name, and the extension with its dot.
  private var parts: (folder: String, stem: String, ending: String) {
    let start = path.lastIndex(of: "/").map { path.index(after: $0) } ?? path.startIndex
    let name = path[start...]
    let dot = name.lastIndex(of: ".") ?? name.endIndex
    return (String(path[..<start]), String(name[..<dot]), String(name[dot...]))
  }

  private func removeOld(_ rotation: LogRotation) {
    if rotation.maxBackups == 0, rotation.maxAgeDays == 0 { return }
    let (folder, stem, ending) = parts
    // Require a timestamp of exactly 23 characters, so that unrelated files are not deleted.
    var found = (Directory.names(in: folder.isEmpty ? "." : folder) ?? []).filter { name in
      name.hasPrefix(stem + "-") && name.hasSuffix(ending)
        && name.utf8.count == stem.utf8.count + 1 + 23 + ending.utf8.count
    }
    // The names contain timestamps, so this sorts the newest first.
    found.sort(by: >)
    var information = stat()
    let oldest = time(nil) - rotation.maxAgeDays * 86_400
    for (place, name) in found.enumerated() {
      let isTooMany = rotation.maxBackups > 0 && place >= rotation.maxBackups
      let isTooOld =
        unsafe rotation.maxAgeDays > 0 && stat(folder + name, &information) == 0
        && information.st_mtim.tv_sec < oldest
      if isTooMany || isTooOld { _ = unsafe unlink(folder + name) }
    }
  }
}
