import Testing

@testable import KeelsonLinuxEnvironment

/// Files as the kernel's documentation describes them, for the ways in which machines and containers show them.
@Suite("The resource limits of the process")
struct ResourceLimitsTests {
  private static let gibibyte = 1 << 30

  /// Returns the limits on a machine with 16 processors and 64 GiB.
  private func limits(_ files: [String: String]) -> ResourceLimits {
    ResourceLimits(
      read: { files[$0] }, machineProcessors: 16,
      memory: [(64 * Self.gibibyte, "the machine's memory")])
  }

  /// Returns a mountinfo line. With controllers it is a cgroup v1 mount.
  private func mount(_ root: String, at folder: String, _ controllers: String? = nil) -> String {
    let type = controllers == nil ? "cgroup2" : "cgroup"
    return
      "33 32 0:30 \(root) \(folder) ro,nosuid shared:9 - \(type) cgroup rw,\(controllers ?? "nsdelegate")\n"
  }

  @Test("without cgroups the machine's resources apply")
  func machine() {
    let found = limits([:])
    #expect(found.threads == 16)
    #expect(found.processorsSource == "the processors that it may run on")
    #expect(found.memoryBytes == 64 * Self.gibibyte)
    #expect(found.memorySource == "the machine's memory")
  }

  @Test("a cpuset applies, but not processors that are offline or only possible")
  func cpuset() {
    let status = "Name:\tkeelson\nCpus_allowed:\tfffff0ff\nCpus_allowed_list:\t0-7,12-31\n"
    let files = ["/proc/self/status": status, "/sys/devices/system/cpu/online": "0-1,6-12\n"]
    #expect(limits(files).threads == 5)
    #expect(limits(["/proc/self/status": status]).threads == 16)
  }

  @Test("a container with its own namespace sees its cgroup at the root")
  func namespace() {
    let found = limits([
      "/proc/self/cgroup": "0::/\n",
      "/proc/self/mountinfo": mount("/", at: "/sys/fs/cgroup"),
      "/sys/fs/cgroup/cpu.max": "150000 100000\n",
      "/sys/fs/cgroup/memory.max": "1073741824\n",
    ])
    #expect(found.processors == 1.5)
    #expect(found.threads == 2)
    #expect(found.processorsSource == "/sys/fs/cgroup/cpu.max")
    #expect(found.memoryBytes == Self.gibibyte)
  }

  @Test("parent cgroups limit a cgroup too, and the lowest limit applies")
  func parents() {
    let found = limits([
      "/proc/self/cgroup": "0::/shop.slice/keelson.service\n",
      "/proc/self/mountinfo": mount("/", at: "/sys/fs/cgroup"),
      "/sys/fs/cgroup/shop.slice/cpu.max": "400000 200000\n",
      "/sys/fs/cgroup/shop.slice/memory.high": "2147483648\n",
      "/sys/fs/cgroup/shop.slice/memory.max": "max\n",
      "/sys/fs/cgroup/shop.slice/keelson.service/cpu.max": "max 100000\n",
      "/sys/fs/cgroup/shop.slice/keelson.service/memory.max": "4294967296\n",
      // The cgroup of another service.
      "/sys/fs/cgroup/shop.slice/cart.service/cpu.max": "10000 100000\n",
    ])
    #expect(found.threads == 2)
    #expect(found.processorsSource == "/sys/fs/cgroup/shop.slice/cpu.max")
    #expect(found.memoryBytes == 2 * Self.gibibyte)
    #expect(found.memorySource == "/sys/fs/cgroup/shop.slice/memory.high")
  }

  @Test("cgroup v1 has a hierarchy for each controller, of which a container sees its own cgroup")
  func legacy() {
    let found = limits([
      "/proc/self/cgroup": """
      9:name=systemd:/docker/12ab
      4:cpu,cpuacct:/docker/12ab
      3:memory:/docker/12ab
      0::/system.slice/docker.service
      """,
      "/proc/self/mountinfo": mount("/docker/12ab", at: "/sys/fs/cgroup/systemd", "name=systemd")
        + mount("/docker/12ab", at: "/sys/fs/cgroup/cpu,cpuacct", "cpu,cpuacct")
        + mount("/docker/12ab", at: "/sys/fs/cgroup/memory", "memory"),
      "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us": "50000\n",
      "/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us": "100000\n",
      "/sys/fs/cgroup/memory/memory.limit_in_bytes": "536870912\n",
    ])
    #expect(found.processors == 0.5)
    #expect(found.threads == 1)
    #expect(found.memoryBytes == Self.gibibyte / 2)
  }

  @Test("a cgroup whose path the container cannot see is the one that is mounted for it")
  func otherPath() {
    let found = limits([
      "/proc/self/cgroup": "3:cpu:/\n",
      "/proc/self/mountinfo": mount("/pods/7", at: "/groups/cpu", "cpu"),
      "/groups/cpu/cpu.cfs_quota_us": "300000\n",
      "/groups/cpu/cpu.cfs_period_us": "100000\n",
    ])
    #expect(found.threads == 3)
  }

  @Test(
    "an invalid or absent quota changes nothing",
    arguments: ["max 100000\n", "-1 100000\n", "100000\n", "0 100000\n", "100000 0\n", "", "?"])
  func noQuota(_ text: String) {
    let found = limits([
      "/proc/self/cgroup": "0::/\nnonsense\n",
      "/proc/self/mountinfo": "nonsense\n" + mount("/", at: "/sys/fs/cgroup"),
      "/sys/fs/cgroup/cpu.max": text, "/sys/fs/cgroup/memory.max": text,
    ])
    #expect(found.threads == 16)
  }

  @Test("this machine has some processors and some memory")
  func present() {
    #expect(ResourceLimits.present.threads > 0)
    #expect(ResourceLimits.present.memoryBytes > 1 << 20)
    #expect(ResourceLimits.residentBytes > 1 << 20)
  }
}
