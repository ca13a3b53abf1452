internal import ArgumentParser
internal import KeelsonKubernetesConnection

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

  /// Executes one command line, and returns the exit status.
  static func execute(_ arguments: [String]) async -> Int32 {
    do {
      var rest = arguments
      var flags = try KubectlFlags(removingFrom: &rest)
      guard let line = try translated(rest, &flags) else {
        let isVersion = rest == ["version"] || rest == ["--version"]
        let page = helpMessage().replacing(
          "kubectl keelson help <subcommand>", with: "kubectl keelson <subcommand> --help")
        Output.write(
          isVersion ? configuration.version + "\n" : page + "\n\n" + KubectlFlags.help + "\n")
        return 0
      }
      return await $flags.withValue(flags) { await Program.run(line) }
    } catch {
      Output.writeError("Error: \(error.message)\n")
      if arguments.contains(where: CheckFailed.commands.contains) { return 2 }
      return CheckFailed.status(error.status.rawValue, ofUnparsed: arguments)
    }
  }

  /// Returns the equivalent arguments of keelsonctl, or nil if they name no command.
  static func translated(_ arguments: [String], _ flags: inout KubectlFlags) throws(Failure)
    -> [String]?
  {
    // Behind `kube`, short flags have kubectl's meaning.
    var words = Array(try ArgumentNormalizer.normalized(["kube"] + arguments).dropFirst())
    if let flag = words.prefix(while: { $0 != "--" }).first(where: FlagTable.isGlobal) {
      throw Failure(
        .error, "unknown flag: \(flag.prefix { $0 != "=" }); only keelsonctl uses the etcd API")
    }
    func firstWord() -> Int? { words.firstIndex { !$0.hasPrefix("-") } }
    if let index = firstWord(), words[index] == "kube" { words.remove(at: index) }
    if let index = firstWord(), words[index] == "help" { words[index] = "--help" }
    guard let index = firstWord(), words != ["version"] else {
      if let flag = words.first(where: {
        !["--help", "--help-all", "--version", "version"].contains($0)
      }) {
        throw Failure(.error, "\(flag) needs a command; run 'kubectl keelson --help' for usage")
      }
      return nil
    }

    let name = words.remove(at: index)
    guard let command = ObjectCommands.named(name) else {
      let paths = CommandTree.paths(to: name)
      if paths.contains("keelsonctl " + name) { throw refusal(of: [name], words) }
      let unknown = CommandTree.UnknownCommand(
        word: name, parent: "kubectl keelson",
        similar: CommandTree.similar(to: name, among: ObjectCommands.all), elsewhere: paths)
      throw Failure(.error, ParseFailure.lines(for: unknown).joined(separator: "\n"))
    }
    if ObjectCommands.needingEtcdAPI.contains(name), !words.contains("--help") {
      throw refusal(of: ["kube", name], words)
    }
    // As in kubectl, every command accepts a namespace.
    if command == UI.self || command == StatusCommand.self || command == KubeSuggestRole.self,
      let flag = words.firstIndex(where: { $0.hasPrefix("--namespace=") })
    {
      flags.selection.namespace = String(words.remove(at: flag).trimmingPrefix("--namespace="))
    }
    return ["kube", name] + words
  }

  /// Returns the error for a command that only keelsonctl can run, with its command line there.
  private static func refusal(of command: [String], _ words: [String]) -> Failure {
    let kubeconfigFlags: [Substring] = ["--kubeconfig", "--context"]
    let own = words.filter { !kubeconfigFlags.contains($0.prefix { $0 != "=" }) }
    let line = ShellCommand(words: ["keelsonctl"] + command + own)
    let advice = command == ["kube", "delete"] ? "use 'kubectl delete', or run" : "run"
    return Failure(
      .error,
      "\"\(command.last ?? "")\" does not work through the Kubernetes API; \(advice) this on a"
        + " member's machine:\n  \(line)")
  }

  /// Returns a help page or a message with the commands as users of the plugin write them.
  static func worded(_ text: String) -> String {
    guard flags != nil else { return text }
    let names = ObjectCommands.all.map { $0._commandName }
      .filter { !ObjectCommands.needingEtcdAPI.contains($0) }
    var text = text.replacing("keelsonctl help kube ", with: "kubectl keelson help ")
    for name in names {
      for word in [name + " ", name + "\n", name + "'"] {
        text = text.replacing("keelsonctl kube " + word, with: "kubectl keelson " + word)
          .replacing("kube " + word, with: word)
      }
    }
    return text
  }
}
