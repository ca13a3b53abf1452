/// The CPUs that the process may run on, as set by its cpuset and affinity mask. See sched_setaffinity(2).
enum AllowedProcessors {
  /// Returns the number of allowed CPUs, or nil if it is unknown.
  /// - Parameter read: returns a file's contents, or nil if it cannot be read.
  static func count(_ read: (String) -> String?) -> Int? {
    let name = "Cpus_allowed_list:"
    let status = (read("/proc/self/status") ?? "").split(separator: "\n")
    guard let line = status.first(where: { $0.hasPrefix(name) }),
      let online = read("/sys/devices/system/cpu/online")
    else { return nil }
    // The mask also allows CPUs that could be hot-plugged later, so count only those that are online.
    let present = ranges(in: online[...])
    let count = ranges(in: line.dropFirst(name.count)).reduce(0) { count, allowed in
      count + present.reduce(0) { $0 + allowed.clamped(to: $1).count }
    }
    return count > 0 ? count : nil
  }

  /// Parses a CPU list such as `0-3,8`.
  private static func ranges(in list: Substring) -> [Range<Int>] {
    list.split { ", \t\n".contains($0) }.compactMap { item in
      let ends = item.split(separator: "-").compactMap { Int($0) }
      guard let first = ends.first, let last = ends.last, first <= last else { return nil }
      return first..<last + 1
    }
  }
}
