internal import KeelsonCommandRuntime
internal import KeelsonMember
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRevocation

/// What a restore prints after its result: the warnings that apply, and the command to run next.
package struct RestoreAdvice {
  /// The part of a restore's help to which the advice refers.
  package static let repetitionHelp = """
    Before clients connect, repeat each 'kube revoke', 'kube rotate-token-key --keep 0' and \
    'kube rotate-ca' since then. Also repeat deletions of ServiceAccounts, token Secrets and RBAC \
    bindings, changes of roles, changes of etcd's users and passwords, and 'auth enable'.
    """

  /// How the member of the restored directory is started.
  enum Launcher {
    case systemd
    case script(String)
    /// The member has settings, and something else loads them.
    case unknown
    /// No settings describe the directory.
    case flags
    /// The command itself chooses the members, and starts this one.
    case command
  }

  /// What is known of the access that was taken away after the restored moment.
  enum Access {
    case unchecked
    case checked(LaterRevocations)
  }

  /// The most names that a message lists.
  private static let namesShown = 20

  var directory: String
  var options: RestoreOptions
  var saved: RestoredMembership.Saved
  /// What the member's settings say, if they apply to this directory.
  var membership: RestoredMembership?
  var hasInitialCluster = false
  var launcher = Launcher.flags
  var access = Access.unchecked

  var text: String {
    let lines =
      if case .command = launcher { accessLines } else {
        summary + warnings + accessLines + nextStep
      }
    return lines.map { $0 + "\n" }.joined()
  }

  /// Whether the restore has fixed the members. Otherwise the flags of the first start do.
  private var hasDecidedVoters: Bool { options.initialMembers.count > 1 }

  private var voters: VoterList? {
    hasDecidedVoters ? VoterList(options.initialMembers) : membership?.flags
  }

  private var summary: [String] {
    var lines: [String] = []
    if let voters {
      lines.append("the new cluster has \(counted(voters.members.count, "voter")): \(voters)")
    } else if let former = saved.voters, former.members.count > 1 {
      lines.append("the first start takes the voters from --initial-cluster; they were \(former)")
    }
    return lines
  }

  private var warnings: [String] {
    let mayHaveChanged =
      membership.map { !$0.areFounders($0.flags, of: saved) } ?? (saved.ids.count > 1)
    guard saved.voters == nil, !hasInitialCluster, mayHaveChanged else { return [] }

    return [
      "warning: the backup lists no voters, so the members were not checked. If any were ever added or replaced,",
      "  restore again on all machines with the same --initial-cluster. Otherwise one may serve alone.",
    ]
  }

  private var accessLines: [String] {
    guard case .checked(let later) = access else {
      return [
        "warning: credentials that were revoked since then are valid again; --help lists what to repeat"
      ]
    }

    var lines: [String] = []
    if !later.users.isEmpty {
      lines.append(
        "kept the later revocations of: " + Self.shown(later.users).joined(separator: ", "))
    }
    lines += later.keptKeys.map { "kept the later state of \($0)" }
    if !later.returned.isEmpty {
      lines.append(
        "warning: these give access again that was taken away after the restored moment:")
      lines += Self.shown(later.returned).map { "  " + $0 }
    }
    for gap in Self.shown(later.gaps) {
      lines.append(
        "warning: revocations in these later changes are lost: \(gap); --help lists what to repeat")
    }
    return lines
  }

  private static func shown(_ names: [ByteString]) -> [String] {
    let first = names.prefix(namesShown).map { String(TerminalText.printable($0)) }
    return names.count > namesShown ? first + ["and \(names.count - namesShown) more"] : first
  }

  private var isCluster: Bool { (voters ?? saved.voters)?.members.count ?? 1 > 1 }

  private var nextStep: [String] {
    guard isCluster else { return ["Next, start the member" + start] }

    // With --name, the IDs derive from the token, so the same voters can be another cluster.
    let facts = hasDecidedVoters ? "cluster ID, revision and voters" : "revision"
    return [
      "Next, restore in the same way on the other machines. All must print the same \(facts).",
      "Then start each member" + start,
    ]
  }

  /// The first start fixes the members for good. So no command is offered that lacks their settings.
  private var start: String {
    if isCluster, voters == nil {
      return " with flags or settings that name all members. Otherwise each would serve alone."
    }
    switch launcher {
    case .systemd:
      return " once its settings are complete:\n  systemctl enable --now --no-block keelson"
    case .script(let path): return ":\n  \(ShellWord.quoted(path))"
    case .unknown, .command: return " as usual, with its settings."
    case .flags where isCluster: return " with all its usual flags, and this --data-dir."
    case .flags:
      let log = options.logDirectory.map { ["--wal-dir", $0] } ?? []
      let command = ShellWord.line(["keelson", "--data-dir", directory] + log)
      return ", and add its usual flags:\n  \(command)"
    }
  }
}
