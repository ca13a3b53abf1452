import Foundation
import KeelsonProcessHarness

/// A cgroup with a memory limit (cgroups(7)).
struct MemoryGroup {
  /// The file names of one cgroup version.
  private struct Version {
    var root: String
    var limit: String
    /// The file whose line `oom_kill N` counts the processes killed for lack of memory.
    var events: String
    var peak: String
  }

  private static let version: Version? = {
    let files = FileManager.default
    if files.fileExists(atPath: "/sys/fs/cgroup/memory/memory.limit_in_bytes") {
      return Version(
        root: "/sys/fs/cgroup/memory", limit: "memory.limit_in_bytes",
        events: "memory.oom_control", peak: "memory.max_usage_in_bytes")
    }
    let given = try? String(
      contentsOfFile: "/sys/fs/cgroup/cgroup.subtree_control", encoding: .utf8)
    return given?.contains("memory") == true
      ? Version(
        root: "/sys/fs/cgroup", limit: "memory.max", events: "memory.events", peak: "memory.peak")
      : nil
  }()

  /// Whether this process may create a cgroup.
  static let isAllowed = getuid() == 0 && version.map { access($0.root, W_OK) == 0 } ?? false

  private let version: Version
  private let folder: String

  init(bytes: Int) throws {
    guard let version = Self.version else { throw HarnessError("there are no memory groups") }
    self.version = version
    folder = "\(version.root)/keelson-test-\(UUID().uuidString)"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
    try "\(bytes)".write(toFile: "\(folder)/\(version.limit)", atomically: false, encoding: .utf8)
  }

  /// The command prefix that runs a program in the cgroup.
  var entering: [String] {
    ["/bin/sh", "-c", "echo $$ > \(folder)/cgroup.procs && exec \"$@\"", "sh"]
  }

  /// Returns the number of OOM kills in the cgroup.
  func kills() throws -> Int {
    let events = try String(contentsOfFile: "\(folder)/\(version.events)", encoding: .utf8)
    let line = events.split(separator: "\n").first { $0.hasPrefix("oom_kill ") }
    return line.flatMap { Int($0.dropFirst("oom_kill ".count)) } ?? 0
  }

  /// The cgroup's peak memory, including the page cache; nil if the kernel does not report it.
  var peakBytes: Int? {
    let text = try? String(contentsOfFile: "\(folder)/\(version.peak)", encoding: .utf8)
    return text.flatMap { Int($0.trimmingCharacters(in: .whitespacesAndNewlines)) }
  }

  /// Removes the cgroup, which must have no processes left.
  func remove() { rmdir(folder) }
}
