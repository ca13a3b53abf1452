extension Advice {
  /// Names the flag that was probably meant.
  static func forUnknown(_ flag: GivenFlag, in arguments: ArgumentList) -> Advice {
    if momentFlags.contains(flag.spelling) { return forMoment(in: arguments.declaration) }

    let actsOnSet = ["rollback", "applyset"].contains(arguments.path.names.dropFirst().first)
    if flag.spelling == "--applyset", actsOnSet, !arguments.declaration.arguments.isEmpty {
      return "Did you mean '\(arguments.path.title) NAME'? The set's name is the argument."
    }

    let similar = arguments.declaration.suggestion(for: flag.spelling)
    let question = similar.map { "Did you mean \($0)? " } ?? ""
    return "\(question)'\(arguments.path.title) --help' lists the flags."
  }

  private static let momentFlags = ["--at", "--revision", "--rev", "--to-time", "--to-revision"]

  /// Says how a command selects a past state.
  private static func forMoment(in declaration: CommandDeclaration) -> Advice {
    func shows(_ name: String) -> Bool { declaration.flag(named: name)?.isShown == true }

    if shows("at") {
      return "Use --at for a time, a duration or a backup's name, and --revision for a number."
    }
    if shows("rev") {
      return "As in etcdctl, this command takes no time: give a revision with --rev."
    }
    if declaration.arguments.contains(where: { $0.valueName == "revision" }) {
      return "This command takes a revision as its argument."
    }
    if shows("to") { return "Give a version of the set with --to." }
    if shows("backup") { return "This command works on whole backups: name one with --backup." }
    if declaration.flag(named: "snapshot") != nil {
      return
        "For a past state, give it the file that 'keelsonctl backup export --at MOMENT FILE' writes."
    }
    return """
      This command takes no moment. To read a past state, use '\(Invocation.kube) get --at'. To \
      return to one, use '\(Invocation.kube) undo --at' or 'keelsonctl backup restore --at'.
      """
  }
}
