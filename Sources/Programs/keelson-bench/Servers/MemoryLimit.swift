internal import Glibc

/// Limits a server's memory with a cgroup (cgroups(7)), or with `ulimit -d` if no cgroup can be created.
struct MemoryLimit: Sendable {
  /// The names of the control files in one cgroup version.
  private struct Version {
    var name: String
    var root: String
    var limit: String
    /// The file whose `oom_kill N` line counts the OOM kills.
    var events: String
    var peak: String
    /// The file of the swap limit, and whether that limit includes memory.
    var swap: (file: String, countsMemory: Bool)

    /// The cgroup for this process's servers.
    var folder: String { "\(root)/keelson-bench-\(getpid())" }
  }

  private static let versions = [
    Version(
      name: "cgroup v2", root: "/sys/fs/cgroup", limit: "memory.max", events: "memory.events",
      peak: "memory.peak", swap: ("memory.swap.max", false)),
    Version(
      name: "cgroup v1", root: "/sys/fs/cgroup/memory", limit: "memory.limit_in_bytes",
      events: "memory.oom_control", peak: "memory.max_usage_in_bytes",
      swap: ("memory.memsw.limit_in_bytes", true)),
  ]

  /// The cgroup directories that this process may create.
  static var folders: [String] { versions.map(\.folder) }

  private let bytes: Int
  private let group: (version: Version, folder: String)?

  /// Creates a cgroup, if permitted.
  init(bytes: Int) {
    self.bytes = bytes
    group = Self.versions.compactMap { Self.makeGroup($0, bytes) }.first
  }

  private static func makeGroup(
    _ version: Version, _ bytes: Int
  ) -> (version: Version, folder: String)? {
    let folder = version.folder
    guard unsafe mkdir(folder, 0o755) == 0 else { return nil }
    let file = "\(folder)/\(version.limit)"
    // With cgroup v1, the v2 path is an ordinary directory without this file.
    if unsafe access(file, W_OK) == 0, SystemFile.write("\(bytes)", to: file) {
      let swap = version.swap
      SystemFile.write("\(swap.countsMemory ? bytes : 0)", to: "\(folder)/\(swap.file)")
      return (version, folder)
    }
    unsafe rmdir(folder)
    return nil
  }

  /// The mechanism that enforces the limit.
  var source: String { group?.version.name ?? "`ulimit -d`" }

  /// The command prefix that runs a program under this limit.
  var entering: [String] {
    let step = group.map { "echo $$ > \($0.folder)/cgroup.procs" } ?? "ulimit -d \(bytes >> 10)"
    return ["/bin/sh", "-c", step + " && exec \"$@\"", "sh"]
  }

  /// The number of OOM kills; nil without a cgroup.
  var kills: Int? {
    group.flatMap { group in
      let events = SystemFile.read("\(group.folder)/\(group.version.events)").split(separator: "\n")
      return events.first { $0.hasPrefix("oom_kill ") }.flatMap { Int($0.dropFirst(9)) }
    }
  }

  /// The cgroup's peak memory, including the page cache; nil if unavailable.
  var peakBytes: Int? {
    group.flatMap { group in
      let text = SystemFile.read("\(group.folder)/\(group.version.peak)")
      return text.split(separator: "\n").first.flatMap { Int($0) }
    }
  }

  /// Removes the cgroup, which must be empty.
  func remove() { if let group { unsafe rmdir(group.folder) } }
}
