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
  init(reversing period: RecoveryReport.Period, in namespace: String?) {
    self.init(period, selecting: namespace.map { ["-n", $0] } ?? [], readsBackups: false)
  }

  private init(_ period: RecoveryReport.Period, selecting selection: [String], readsBackups: Bool) {
    words = Self.program + (Invocation.isPlugin ? ["undo"] : ["kube", "undo"])
    words += ["--revision", "\(period.start)", "--until-revision", "\(period.end)"]
    words += selection

    words += Program.arguments.flags.filter { flag in
      guard let declared = flag.declared else { return false }
      return [.global, .kubectl].contains(declared.scope) || Self.storeFlags.contains(declared.name)
        || readsBackups && Self.backupFlags.contains(declared.name)
    }.flatMap(\.words)
  }

  /// This process's own command, for a period that no longer moves.
  /// - Parameter now: the time at which the command was given.
  init(repeating period: RecoveryReport.Period, at now: PastMoment, in archive: ArchiveOptions) {
    let flags = Set(Program.arguments.flags.compactMap(\.declared?.name))
    // The newest writes have no revision in the backups yet.
    let isOpen = flags.isDisjoint(with: ["until", "until-revision"])
    let needsTime =
      isOpen && (archive.target != nil || !flags.isDisjoint(with: ["from-backups", "timeline"]))

    let periodFlags: Set<String?> = ["since", "at", "revision", "until", "until-revision"]
    words =
      Self.program
      + Program.arguments.elements.flatMap { element -> [String] in
        guard case .flag(let flag) = element else { return element.words }
        if periodFlags.contains(flag.declared?.name) { return [] }
        // The user recognises the command more easily with its short flags.
        let staysShort = flag.isShort && flag.declared?.scope == .own
        guard staysShort, flag.value == nil || flag.hasSeparateValue else { return flag.words }
        return [flag.spelling, flag.value].compactMap(\.self)
      }
    words += Program.arguments.trailing ?? []
    words.append("--revision=\(period.start)")
    words.append(needsTime ? "--until=\(now.parameter)" : "--until-revision=\(period.end)")
    addFlags(of: archive)
  }

  /// A backup's name implies a target and a timeline, without which its revision means another state.
  private mutating func addFlags(of archive: ArchiveOptions) {
    for (flag, value) in [("backup-target", archive.target), ("timeline", archive.timeline)] {
      if let value, Program.arguments.flag(named: flag) == nil {
        words.append("--\(flag)=\(value)")
      }
    }
  }

  private static var program: [String] {
    Invocation.isPlugin ? ["kubectl", "keelson"] : ["keelsonctl"]
  }

  var description: String { ShellCommand(words: words).description }
}
