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
      that is not Keelson, validate, export, get and the access review work.
      """,
    examples: [
      "kubectl keelson apply -f shop/ --applyset shop --prune",
      "kubectl keelson history deployment/storefront",
    ],
    version: Keelsonctl.configuration.version,
    groupedSubcommands: [
      CommandGroup(
        name: "Manifest",
        subcommands: [
          Validate.self, Diff.self, Apply.self, Rollback.self, ApplySetCommand.self, Export.self,
        ]),
      CommandGroup(
        name: "History",
        subcommands: [KubeGet.self, KubeHistory.self, KubeUndo.self, KubeRecover.self]),
      CommandGroup(
        name: "Access review",
        subcommands: [KubeWhoCan.self, KubeRights.self, KubeCheckAccess.self, KubeSuggestRole.self]),
      CommandGroup(name: "Other", subcommands: [Usage.self, UI.self]),
    ])

  /// kubectl's global flags. Nil unless the program runs as the plugin.
  @TaskLocal static var flags: KubectlFlags?

  static func command(named name: String) -> (any ParsableCommand.Type)? {
    configuration.subcommands.first { $0._commandName == name }
  }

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
    if let index = firstWord(), words[index] == "help" { words[index] = "--help" }
    guard let index = firstWord(), words != ["version"] else {
      if let flag = words.first(where: { !["--help", "--version", "version"].contains($0) }) {
        throw Failure(.error, "\(flag) needs a command; run 'kubectl keelson --help' for usage")
      }
      return nil
    }

    let name = words.remove(at: index)
    guard let command = command(named: name) else {
      let unknown = CommandTree.UnknownCommand(
        word: name, parent: "kubectl keelson",
        similar: CommandTree.similar(to: name, among: configuration.subcommands))
      throw Failure(.error, ParseFailure.lines(for: unknown).joined(separator: "\n"))
    }
    // As in kubectl, every command accepts a namespace.
    if command == UI.self || command == KubeSuggestRole.self,
      let flag = words.firstIndex(where: { $0.hasPrefix("--namespace=") })
    {
      flags.selection.namespace = String(words.remove(at: flag).trimmingPrefix("--namespace="))
    }
    let isInKube = Kube.configuration.subcommands.contains { $0 == command }
    return (isInKube ? ["kube", name] : [name]) + words
  }

  /// Returns a help page or a message with the commands as users of the plugin write them.
  static func worded(_ text: String) -> String {
    guard flags != nil else { return text }
    let text = text.replacing("keelsonctl help ", with: "kubectl keelson help ")
    return configuration.subcommands.reduce(text) { text, command in
      [" ", "\n"].map { command._commandName + $0 }.reduce(text) { text, word in
        text.replacing("kube " + word, with: word)
          .replacing("keelsonctl " + word, with: "kubectl keelson " + word)
      }
    }
  }
}
