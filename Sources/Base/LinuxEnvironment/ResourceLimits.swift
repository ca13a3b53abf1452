internal import Glibc
internal import KeelsonDescriptors

/// The CPU and memory limits of the process, including those of its container. Thread counts and memory budgets are
/// derived from them.
public struct ResourceLimits: Hashable, Sendable {
  /// The number of usable CPUs. A quota can make it fractional.
  public let processors: Double
  /// The origin of the CPU limit: a cgroup file, or a description.
  public let processorsSource: String
  public let memoryBytes: Int
  /// The origin of the memory limit: a cgroup file, or a description.
  public let memorySource: String

  /// The limits at the time of first use. Cost: reads a few small files.
  public static let present = ResourceLimits(
    read: Descriptor.text, machineProcessors: max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN))),
    memory: [(machineBytes, "the machine's memory")] + processLimits)

  /// Determines the lowest CPU and memory limits that apply.
  /// - Parameters:
  ///   - read: returns a file's contents, or nil if it cannot be read.
  ///   - memory: memory limits besides those of cgroups. Must not be empty.
  init(
    read: @escaping (String) -> String?, machineProcessors: Int,
    memory: [(amount: Int, source: String)]
  ) {
    let groups = ControlGroups(read: read)
    let allowed = AllowedProcessors.count(read) ?? machineProcessors
    let all = (amount: Double(allowed), source: "the processors that it may run on")
    let processors = groups.processors.reduce(all) { $1.amount < $0.amount ? $1 : $0 }
    let memory = (memory.dropFirst() + groups.memory).reduce(memory[0]) {
      $1.amount < $0.amount ? $1 : $0
    }
    (self.processors, processorsSource) = processors
    (memoryBytes, memorySource) = memory
  }

  /// How a member divides `memoryBytes`.
  package var memoryPlan: MemoryPlan { MemoryPlan(totalBytes: memoryBytes) }

  /// The memory size from which cache and buffer limits are computed.
  public var budgetBytes: Int { memoryPlan.cacheScaleBytes }

  /// The number of threads that can run in parallel. A quota of 1.5 CPUs allows two.
  public var threads: Int { max(1, Int(processors.rounded(.up))) }

  private static var machineBytes: Int {
    Int(clamping: Int64(sysconf(Int32(_SC_PHYS_PAGES))) * Int64(sysconf(Int32(_SC_PAGESIZE))))
  }

  private static var processLimits: [(amount: Int, source: String)] {
    [(RLIMIT_AS, "ulimit -v"), (RLIMIT_DATA, "ulimit -d")].compactMap { resource, source in
      var limit = rlimit()
      guard unsafe getrlimit(__rlimit_resource_t(resource.rawValue), &limit) == 0 else {
        return nil
      }
      return (Int(clamping: limit.rlim_cur), source)
    }
  }
}
