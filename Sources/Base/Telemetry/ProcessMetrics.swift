internal import Glibc
internal import KeelsonDescriptors

/// The standard Prometheus process metrics, read from /proc (see proc(5)), and those of the process's log.
public enum ProcessMetrics {
  /// The lines that are missing in an output of the process's log.
  public static let droppedLogLines = Counter()

  public static func register(in registry: MetricRegistry) {
    let ticks = Double(sysconf(Int32(_SC_CLK_TCK)))
    let page = Double(sysconf(Int32(_SC_PAGESIZE)))
    let start = startSeconds(ticks: ticks)
    registry.computed(
      "process_cpu_seconds_total", help: "Processor time of the process, in seconds.",
      isCounter: true
    ) {
      let fields = statFields()
      return ((fields[safe: 11] ?? 0) + (fields[safe: 12] ?? 0)) / ticks
    }
    registry.computed("process_resident_memory_bytes", help: "Resident memory, in bytes.") {
      (statFields()[safe: 21] ?? 0) * page
    }
    registry.computed("process_virtual_memory_bytes", help: "Virtual memory, in bytes.") {
      statFields()[safe: 20] ?? 0
    }
    registry.computed(
      "process_virtual_memory_max_bytes", help: "The limit for virtual memory, in bytes."
    ) { limit(RLIMIT_AS) }
    registry.computed("process_start_time_seconds", help: "When the process began, Unix time.") {
      start
    }
    registry.computed(
      "keelson_dropped_log_lines_total",
      help: "Log lines that were dropped, because an output was too slow or could not be written.",
      isCounter: true
    ) { Double(droppedLogLines.value) }
    // Register these under both the standard Prometheus names and etcd's names.
    for name in ["process_open_fds", "os_fd_used"] {
      registry.computed(name, help: "Open file descriptors.") { Double(openFiles()) }
    }
    for name in ["process_max_fds", "os_fd_limit"] {
      registry.computed(name, help: "The limit for open file descriptors.") {
        limit(RLIMIT_NOFILE)
      }
    }
  }

  private static func limit(_ resource: __rlimit_resource) -> Double {
    var limit = rlimit()
    return unsafe getrlimit(__rlimit_resource_t(resource.rawValue), &limit) == 0
      ? Double(limit.rlim_cur) : 0
  }

  /// Returns the fields of /proc/self/stat after the command name. Index 0 is the state, field 3 in proc(5).
  private static func statFields() -> [Double] {
    let text = Descriptor.text(of: "/proc/self/stat") ?? ""
    guard let end = text.lastIndex(of: ")") else { return [] }
    return text[text.index(after: end)...].split(separator: " ").map { Double($0) ?? 0 }
  }

  private static func startSeconds(ticks: Double) -> Double {
    let boot = (Descriptor.text(of: "/proc/stat") ?? "").split(separator: "\n").first {
      $0.hasPrefix("btime ")
    }
    let seconds = boot.flatMap { Double($0.dropFirst(6)) } ?? 0
    return seconds + (statFields()[safe: 19] ?? 0) / ticks
  }

  private static func openFiles() -> Int {
    guard let directory = unsafe opendir("/proc/self/fd") else { return 0 }
    defer { unsafe _ = closedir(directory) }
    var count = 0
    while unsafe readdir(directory) != nil { count += 1 }
    // Exclude ".", ".." and the descriptor that reads the directory.
    return max(0, count - 3)
  }
}

extension Array {
  fileprivate subscript(safe index: Int) -> Element? {
    indices.contains(index) ? self[index] : nil
  }
}
