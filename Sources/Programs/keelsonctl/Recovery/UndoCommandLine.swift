internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonStoredObjects

/// The command that undoes a period, in the store that this process was told to use.
struct UndoCommandLine: CustomStringConvertible {
  private var words: [String]

  private static let storeFlags: Set<String> = [
    "kubeconfig", "context", "encryption-provider-config", "etcd-prefix", "skip-key-check",
  ]
  private static let backupFlags: Set<String> = [
    "snapshot", "backup-target", "backup-key-file", "timeline", "allow-unencrypted", "from-backups",
  ]

  /// Undoes the deletions around a recovery, from the source that this process has read.
  init(_ around: RecoveryReport.Surroundings, in archive: ArchiveOptions) {
    let namespace = around.namespace.map { ["-n", String($0)] } ?? []
    let author = around.author.map { ["--author=\($0)"] } ?? []
    self.init(around.period, selecting: namespace + author, readsBackups: true)
    addFlags(of: archive)
  }

  /// Undoes the writes of this process.
  init(reversing period: RecoveryReport.Period) {
    self.init(period, selecting: [], readsBackups: false)
  }

  private init(_ period: RecoveryReport.Period, selecting selection: [String], readsBackups: Bool) {
    words = Self.program + (Plugin.flags == nil ? ["kube", "undo"] : ["undo"])
    words += ["--revision", "\(period.start)", "--until-revision", "\(period.end)"]
    words += selection

    words += Self.arguments().filter { argument in
      guard let name = argument.flag else { return false }
      return Self.storeFlags.contains(name) || readsBackups && Self.backupFlags.contains(name)
        || FlagTable.isGlobal("--" + name) || KubectlFlags.names.contains(name)
    }.map(\.text)
  }

  /// This process's own command, for a period that no longer moves.
  /// - Parameter now: the time at which the command was given.
  init(repeating period: RecoveryReport.Period, at now: PastMoment, in archive: ArchiveOptions) {
    let arguments = Self.arguments()
    let flags = Set(arguments.compactMap(\.flag))
    // The newest writes have no revision in the backups yet.
    let isOpen = flags.isDisjoint(with: ["until", "until-revision"])
    let needsTime = isOpen && (archive.target != nil || flags.contains("from-backups"))

    let periodFlags: Set<String?> = ["since", "at", "revision", "until", "until-revision"]
    words = Self.program + arguments.filter { !periodFlags.contains($0.flag) }.map(\.text)
    words.append("--revision=\(period.start)")
    words.append(needsTime ? "--until=\(now.parameter)" : "--until-revision=\(period.end)")
    addFlags(of: archive)
  }

  /// A backup's name implies a target and a timeline, without which its revision means another state.
  private mutating func addFlags(of archive: ArchiveOptions) {
    let given = Set(Self.arguments().compactMap(\.flag))
    for (flag, value) in [("backup-target", archive.target), ("timeline", archive.timeline)] {
      if let value, !given.contains(flag) { words.append("--\(flag)=\(value)") }
    }
  }

  private static var program: [String] {
    Plugin.flags == nil ? ["keelsonctl"] : ["kubectl", "keelson"]
  }

  /// Returns this process's arguments. A long flag and its value become one.
  private static func arguments() -> [(flag: String?, text: String)] {
    var result: [(flag: String?, text: String)] = []
    var rest = CommandLine.arguments.dropFirst()
    while let argument = rest.popFirst() {
      guard let (name, attached) = flag(argument) else {
        result.append((nil, argument))
        continue
      }
      let takesValue = !name.isEmpty && !FlagTable.isSwitch(name) && !name.hasPrefix("no-")
      let value = attached ?? (takesValue ? rest.popFirst() : nil)
      result.append((name, "--" + name + (value.map { "=" + $0 } ?? "")))
    }
    return result
  }

  /// Returns the long name of a flag, and the value after its equals sign.
  private static func flag(_ argument: String) -> (name: String, value: String?)? {
    let parts = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    let shortNames = ["-s": "server", "-d": "discovery-srv"]
    let name =
      argument.hasPrefix("--") ? String(parts[0].dropFirst(2)) : shortNames[String(parts[0])]
    return name.map {
      (
        ReleasedSpellings.name(of: $0, in: ["kube"]) ?? $0,
        parts.count == 2 ? String(parts[1]) : nil
      )
    }
  }

  var description: String { ShellCommand(words: words).description }
}
