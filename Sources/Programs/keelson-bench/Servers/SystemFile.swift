internal import FoundationEssentials
internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonPrimitives

/// Reads and writes small files, such as those in /proc and /sys, and manages directories.
enum SystemFile {
  /// Returns a file's contents; empty if it cannot be read.
  static func read(_ path: String) -> String {
    String(decoding: Descriptor.contents(of: path, bytesMax: 1 << 30) ?? [], as: UTF8.self)
  }

  /// Replaces a file's contents, and returns whether that succeeded.
  @discardableResult
  static func write(_ text: String, to path: String) -> Bool {
    let file = unsafe open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
    guard file >= 0 else { return false }
    defer { close(file) }
    return Descriptor.write(Bytes(text.utf8), to: file)
  }

  /// Creates a directory, whose parent must exist.
  static func makeFolder(_ path: String) throws {
    guard unsafe mkdir(path, 0o755) == 0 || errno == EEXIST else {
      throw BenchError("cannot make the folder \(path): \(unsafe String(cString: strerror(errno)))")
    }
  }

  static func removeFolder(_ path: String) { try? FileManager.default.removeItem(atPath: path) }
}

/// A process's memory, in bytes.
struct Memory: Sendable {
  var resident = 0
  /// The peak of `resident`.
  var peak = 0

  var residentMebibytes: Double { Double(resident) / 1_048_576 }

  init() {}

  /// Reads /proc/PID/status.
  init(pid: pid_t) {
    for line in SystemFile.read("/proc/\(pid)/status").split(separator: "\n") {
      let words = line.split(whereSeparator: { $0 == " " || $0 == "\t" })
      guard words.count >= 2, let kibibytes = Int(words[1]) else { continue }
      switch words[0] {
      case "VmRSS:": resident = kibibytes * 1024
      case "VmHWM:": peak = kibibytes * 1024
      default: break
      }
    }
  }
}
