internal import ArgumentParser

/// Says what to use in place of a flag for a moment that a command does not have.
enum MomentHint {
  private static let flags: Set<String> = ["at", "revision", "rev", "to-time", "to-revision"]

  /// Each hint applies to the commands whose help page has its text. The first one wins.
  private static let hints: [(onPage: String, hint: String)] = [
    ("--at <", "Use --at for a time, a duration or a backup's name, and --revision for a number."),
    ("--rev <", "As in etcdctl, this command takes no time: give a revision with --rev."),
    ("<revision>", "This command takes a revision as its argument."),
    ("--to <", "Give a version of the set with --to."),
    ("--backup <", "This command works on whole backups: name one with --backup."),
    ("--snapshot <", fromFile),
  ]

  private static let fromFile =
    "For a past state, give it the file that 'keelsonctl backup export --at MOMENT FILE' writes."

  private static let elsewhere =
    "This command takes no moment. To read a past state, use 'keelsonctl kube get --at'. To return"
    + " to one, use 'keelsonctl kube undo --at' or 'keelsonctl backup restore --at'."

  /// Returns nil unless the flag selects a moment in other commands.
  static func text(for flag: String, in arguments: [String]) -> String? {
    guard flags.contains(flag) else { return nil }
    let (command, path) = CommandTree.selection(in: arguments)

    let page = command.helpMessage(columns: 2_000).split(separator: "USAGE:").last ?? ""
    if let match = hints.first(where: { page.contains($0.onPage) }) { return match.hint }
    return PathArguments.flag(of: path) == "snapshot" ? fromFile : elsewhere
  }
}
