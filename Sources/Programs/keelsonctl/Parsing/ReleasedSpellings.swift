internal import ArgumentParser

/// Translates the spellings of earlier releases, which keep working but appear in no help.
///
/// The commands themselves declare only one name for each flag.
enum ReleasedSpellings {
  struct Renaming {
    /// The first words of the commands to which it applies.
    let command: [String]
    let old: String
    /// Nil for a flag that the command accepts and ignores.
    let new: String?
  }

  /// The first entry that matches applies.
  static let renamings: [Renaming] =
    ["validate", "diff", "apply", "rollback", "applyset"].flatMap { name in
      ["write-out", "hex", "no-hex"].map { Renaming(command: ["kube", name], old: $0, new: nil) }
    } + [
      // In export, --output names a folder.
      Renaming(command: ["kube", "export"], old: "write-out", new: "write-out"),
      Renaming(command: [], old: "write-out", new: "output"),
      Renaming(command: ["backup"], old: "target", new: "backup-target"),
      Renaming(command: ["backup"], old: "key-file", new: "backup-key-file"),
      Renaming(command: ["backup"], old: "to-time", new: "at"),
      Renaming(command: ["backup"], old: "to-revision", new: "revision"),
      Renaming(command: ["backup", "prune"], old: "retention", new: "backup-retention"),
      Renaming(command: ["backup", "prune"], old: "thinning", new: "backup-thinning"),
      Renaming(command: ["kube"], old: "target", new: "backup-target"),
      Renaming(command: ["kube"], old: "key-file", new: "backup-key-file"),
      Renaming(command: ["kube", "decode"], old: "rev", new: "revision"),
    ]

  /// The commands that show etcdctl's `--rev` also accept the name that all others use.
  private static let synonyms: [Renaming] =
    ["get", "watch", "hashkv", "endpoint", "make-mirror", "migrate-from"].map {
      Renaming(command: [$0], old: "revision", new: "rev")
    }

  /// Returns a normalized command line in today's spelling.
  static func current(_ arguments: [String]) -> [String] {
    let end = arguments.firstIndex(of: "--") ?? arguments.count
    let line = withKube(Array(arguments[..<end]))
    let words = line.filter { !$0.hasPrefix("-") }

    let renamed = line.compactMap { argument -> String? in
      guard argument.hasPrefix("--") else { return argument }
      let flag = argument.prefix { $0 != "=" }
      let current = name(of: String(flag.dropFirst(2)), in: words)
      return current.map { "--" + $0 + argument.dropFirst(flag.count) }
    }
    return renamed + arguments[end...]
  }

  /// Returns today's name of a flag, or nil if the command ignores it.
  static func name(of flag: String, in command: [String]) -> String? {
    let renaming = (renamings + synonyms).first {
      $0.old == flag && command.starts(with: $0.command)
    }
    return renaming.map(\.new) ?? flag
  }

  /// Inserts `kube` before an object command that lacks it.
  private static func withKube(_ arguments: [String]) -> [String] {
    guard let index = arguments.firstIndex(where: { !$0.hasPrefix("-") && $0 != "help" }),
      !Keelsonctl.configuration.subcommands.contains(where: { $0._commandName == arguments[index] }
      ),
      ObjectCommands.implied(by: arguments[index]) != nil
    else { return arguments }
    return arguments[..<index] + ["kube"] + arguments[index...]
  }
}
