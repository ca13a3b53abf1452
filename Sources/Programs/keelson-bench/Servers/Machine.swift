internal import Glibc
internal import KeelsonPrimitives

/// The hardware and the program versions of a run.
struct Machine: Sendable {
  private let processor: String
  private let processors: Int
  private let memory: String
  private let kernel: String
  private let loadBefore: String
  private let versions: String
  private let disk: String
  private let date: String

  /// Inspects the machine, and queries the programs' versions.
  static func look(programs: [String], folder: String) async throws -> Machine {
    var versions: [String] = []
    for program in programs { versions.append(try await firstLine(of: program, folder)) }
    return Machine(versions: versions.joined(separator: "; "), folder: folder)
  }

  private init(versions: String, folder: String) {
    self.versions = versions
    processor =
      Self.value(of: "model name", in: SystemFile.read("/proc/cpuinfo")) ?? "unknown processor"
    processors = sysconf(Int32(_SC_NPROCESSORS_ONLN))
    let kibibytes =
      Self.value(of: "MemTotal", in: SystemFile.read("/proc/meminfo"))?
      .split(separator: " ").first.flatMap { Double($0) } ?? 0
    memory = "\((kibibytes / 1_048_576).rounded(to: 0)) GiB"
    kernel = SystemFile.read("/proc/sys/kernel/osrelease").split(separator: "\n").joined()
    loadBefore = Self.load
    let mounts = SystemFile.read("/proc/self/mounts").split(separator: "\n")
      .map { $0.split(separator: " ") }.filter { $0.count > 2 }
    let place = mounts.filter { folder.hasPrefix($0[1]) }.max { $0[1].count < $1[1].count }
    disk = place.map { "\($0[2]) on \($0[0])" } ?? "an unknown disk"
    date = CivilTime(seconds: Int64(time(nil))).date()
  }

  /// Describes a run that has just ended. The load average includes the benchmark itself.
  func describeRun(command: String) -> String {
    let place =
      disk.hasPrefix("tmpfs") ? " The servers' data was in memory, so no disk delayed them." : ""
    return """
      `\(command)`, \(date). \(versions). \(processors) × \(processor), \(memory), Linux \(kernel), \
      \(disk); load average \(loadBefore) before, \(Self.load) after.\(place)
      """
  }

  private static var load: String {
    SystemFile.read("/proc/loadavg").split(separator: " ").prefix(3).joined(separator: " ")
  }

  private static func value(of name: String, in text: String) -> String? {
    for line in text.split(separator: "\n") where line.hasPrefix(name) {
      let parts = line.split(separator: ":", maxSplits: 1)
      if parts.count == 2 { return String(parts[1].drop { $0 == " " || $0 == "\t" }) }
    }
    return nil
  }

  /// Returns the first line of a program's `--version`.
  /// - Parameter folder: the directory for a temporary output file.
  static func firstLine(of program: String, _ folder: String) async throws -> String {
    let output = try await ChildProcesses.run(program, ["--version"], in: folder)
    return output.split(separator: "\n").first.map { String($0) } ?? program
  }
}
