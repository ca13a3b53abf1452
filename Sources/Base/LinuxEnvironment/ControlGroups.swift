/// The limits of the process's cgroup and its visible ancestors, in each hierarchy. See cgroups(7),
/// proc_pid_mountinfo(5), and the kernel's cgroup-v2 and sched-bwc documents.
struct ControlGroups {
  /// Returns a file's contents, or nil if it cannot be read.
  let read: (String) -> String?

  /// The CPU quotas, in CPUs: from `cpu.max` in cgroup v2, and from the CFS quota and period in v1.
  var processors: [(amount: Double, source: String)] {
    let unified = folders(of: nil).compactMap { folder -> (Double, String)? in
      let file = folder + "/cpu.max"
      let words = words(in: file)
      guard words.count == 2 else { return nil }
      return Self.share(words[0], of: words[1]).map { ($0, file) }
    }
    let legacy = folders(of: "cpu").compactMap { folder -> (Double, String)? in
      let file = folder + "/cpu.cfs_quota_us"
      guard let quota = words(in: file).first,
        let period = words(in: folder + "/cpu.cfs_period_us").first
      else { return nil }
      return Self.share(quota, of: period).map { ($0, file) }
    }
    return unified + legacy
  }

  /// The memory limits in bytes, including `memory.high`, above which the kernel throttles the group.
  var memory: [(amount: Int, source: String)] {
    let files =
      folders(of: nil).flatMap { [$0 + "/memory.max", $0 + "/memory.high"] }
      + folders(of: "memory").map { $0 + "/memory.limit_in_bytes" }
    return files.compactMap { file in
      words(in: file).first.flatMap { Int($0) }.flatMap { $0 > 0 ? ($0, file) : nil }
    }
  }

  /// Converts a quota to CPUs. Returns nil for "max" and -1, which mean unlimited.
  private static func share(_ quota: Substring, of period: Substring) -> Double? {
    guard let quota = Int64(quota), let period = Int64(period), quota > 0, period > 0 else {
      return nil
    }
    return Double(quota) / Double(period)
  }

  private func words(in file: String) -> [Substring] {
    (read(file) ?? "").split { $0 == " " || $0 == "\n" }
  }

  // MARK: Locating cgroups

  /// Returns the directories of the process's cgroup and its ancestors, innermost first.
  /// - Parameter controller: a v1 controller, or nil for the unified v2 hierarchy.
  private func folders(of controller: String?) -> [String] {
    guard let group = group(in: controller) else { return [] }
    let mounts = mounts(of: controller)
    // A container may see only its own cgroup, under either a namespaced path or the host's path.
    let mount = mounts.first { group.starts(with: $0.root) } ?? mounts.first
    guard let mount else { return [] }
    let inner = group.starts(with: mount.root) ? group.dropFirst(mount.root.count) : []
    return (0...inner.count).reversed().map { depth in
      mount.folder + inner.prefix(depth).map { "/" + $0 }.joined()
    }
  }

  /// Returns the process's cgroup path, from a line such as `0::/path` in v2 or `4:cpu,cpuacct:/path` in v1.
  private func group(in controller: String?) -> [Substring]? {
    for line in (read("/proc/self/cgroup") ?? "").split(separator: "\n") {
      let parts = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
      guard parts.count == 3 else { continue }
      let isWanted =
        controller.map { parts[1].split(separator: ",").contains(Substring($0)) }
        ?? (parts[0] == "0")
      if isWanted { return parts[2].split(separator: "/") }
    }
    return nil
  }

  /// Returns the mount points of a hierarchy and the cgroup at the root of each, from lines such as
  /// `33 32 0:30 /root /sys/fs/cgroup/cpu rw,relatime - cgroup cgroup rw,cpu`.
  private func mounts(of controller: String?) -> [(root: [Substring], folder: String)] {
    (read("/proc/self/mountinfo") ?? "").split(separator: "\n").compactMap { line in
      let words = line.split(separator: " ")
      guard let dash = words.firstIndex(of: "-"), dash >= 6, words.count > dash + 3 else {
        return nil
      }
      let isWanted =
        controller.map {
          words[dash + 1] == "cgroup"
            && words[dash + 3].split(separator: ",").contains(Substring($0))
        } ?? (words[dash + 1] == "cgroup2")
      return isWanted ? (words[3].split(separator: "/"), String(words[4])) : nil
    }
  }
}
