internal import ArgumentParser

/// The program under the name `kubectl-keelson`: keelsonctl's commands for objects, with kubectl's
/// flags and choice of server.
struct Plugin: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "kubectl keelson",
    abstract: "Applies, recovers and reviews Kubernetes objects.",
    discussion: """
      It finds the server and the user as kubectl does, and never uses the etcd API. At a server \
      that is not Keelson, validate, export, get, user and the access review work.
      """,
    examples: [
      "kubectl keelson apply -f shop/ --applyset shop --prune",
      "kubectl keelson history deployment/storefront",
    ],
    version: Keelsonctl.configuration.version,
    groupedSubcommands: ObjectCommands.groups)

  /// kubectl's global flags. Nil unless the program runs as the plugin.
  @TaskLocal static var flags: KubectlFlags?

  /// Returns kubectl's flags. Throws if the command line needs the etcd API.
  static func flags(in arguments: ArgumentList) throws(Failure) -> KubectlFlags {
    let flags = try KubectlFlags(arguments)
    if let flag = arguments.flags.first(where: { $0.declared?.scope == .global }) {
      throw Failure(.error, "\(flag.unknownMessage); only keelsonctl uses the etcd API")
    }
    if arguments.path.isRoot, let flag = arguments.unknownFlag {
      throw Failure(
        .error, "\(flag.spelling) needs a command; run 'kubectl keelson --help' for usage")
    }

    let names = arguments.path.names
    if names.dropFirst().prefix(1).contains(where: ObjectCommands.needingEtcdAPI.contains) {
      throw refusal(of: names, arguments)
    }
    return flags
  }

  /// Returns the error for a command that only keelsonctl can run, with its command line there.
  /// - Parameter names: those of the command; none if it is among the arguments.
  static func refusal(of names: [String], _ arguments: ArgumentList) -> Failure {
    let own = arguments.elements.filter { element in
      switch element {
      case .name: false
      case .word: true
      case .flag(let flag):
        flag.declared?.scope != .kubectl
          && !KubectlFlags.kubeconfigFlags.contains(String(flag.spelling.dropFirst(2)))
      }
    }
    let trailing = arguments.trailing.map { ["--"] + $0 } ?? []
    let line = ShellCommand(words: ["keelsonctl"] + names + own.flatMap(\.words) + trailing)

    let name = names.last ?? arguments.words.first ?? ""
    let advice = names == ["kube", "delete"] ? "use 'kubectl delete', or run" : "run"
    return Failure(
      .error,
      "\"\(name)\" does not work through the Kubernetes API; \(advice) this on a member's machine:"
        + "\n  \(line)")
  }

  /// Adds kubectl's flags to those of a command, and hides the ones that concern the etcd API.
  static func adapted(_ declaration: CommandDeclaration, of command: any ParsableCommand.Type)
    -> CommandDeclaration
  {
    var hidden: Set = [
      "concurrency", "watch", "watch-only", "output-watch-events", "kube-ca-file",
      "kube-ca-key-file",
    ]
    if declaration.flag(named: "snapshot")?.isShown != true {
      hidden.formUnion(["etcd-prefix", "encryption-provider-config", "allow-unencrypted"])
    }

    var adapted = declaration
    for (index, flag) in declaration.flags.enumerated()
    where flag.scope == .global || hidden.contains(flag.name) {
      adapted.flags[index].isShown = false
    }
    adapted.flags.insert(contentsOf: KubectlFlags.declared, at: 0)

    // As in kubectl, every command accepts a namespace.
    if command == UI.self || command == StatusCommand.self || command == KubeSuggestRole.self {
      adapted.flags.append(.init("namespace", letter: "n", valueName: "name", scope: .kubectl))
    }
    return adapted
  }
}
