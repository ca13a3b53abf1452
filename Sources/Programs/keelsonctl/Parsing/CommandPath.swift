internal import ArgumentParser
internal import KeelsonPrimitives
internal import Synchronization

/// A command, and its place in the tree of commands.
struct CommandPath: Sendable {
  let command: any ParsableCommand.Type
  /// The words that name it after `keelsonctl`, such as `kube` and `get`.
  var names: [String] = []
  var isPlugin = false
  /// Whether the word `help` has come before the names.
  var followsHelp = false

  static let keelsonctl = CommandPath(command: Keelsonctl.self)
  static let plugin = CommandPath(command: Plugin.self, names: ["kube"], isPlugin: true)

  /// The words with which the user runs it, such as `kubectl keelson get`.
  var title: String {
    let words = isPlugin ? ["kubectl", "keelson"] + names.dropFirst() : ["keelsonctl"] + names
    return words.joined(separator: " ")
  }

  var isRoot: Bool { names == (isPlugin ? ["kube"] : []) }
  var isGroup: Bool { !command.configuration.subcommands.isEmpty }
  var children: [CommandPath] { command.configuration.subcommands.map(appending) }
  /// The commands at or below this one that can run.
  var leaves: [CommandPath] { isGroup ? children.flatMap(\.leaves) : [self] }

  private func appending(_ child: any ParsableCommand.Type) -> CommandPath {
    CommandPath(
      command: child, names: names + [child._commandName], isPlugin: isPlugin,
      followsHelp: followsHelp)
  }

  func child(named word: String) -> CommandPath? {
    if let child = command.configuration.subcommands.first(where: { $0._commandName == word }) {
      return appending(child)
    }
    if isRoot, word == "help", !followsHelp {
      return CommandPath(command: command, names: names, isPlugin: isPlugin, followsHelp: true)
    }
    // A command line of keelsonctl also works with `kubectl keelson` in place of the program's name.
    if command == Plugin.self, word == "kube" {
      return CommandPath(command: Kube.self, names: names, isPlugin: true, followsHelp: followsHelp)
    }
    guard command == Keelsonctl.self, ObjectCommands.withoutKube.contains(word) else { return nil }
    return appending(Kube.self).child(named: word)
  }

  /// The flags that the command accepts. Where two have the same name, the first one counts.
  var declaration: CommandDeclaration {
    // A group has no flags of its own, but the global ones may stand anywhere.
    var declaration = Self.declaration(of: isGroup ? Options.self : command)
    declaration.flags += [
      .init("version", scope: .builtIn, help: "Show the version."),
      .init("help", letter: "h", scope: .builtIn, help: "Show help information."),
    ]
    if isRoot {
      declaration.flags.append(.init("help-all", scope: .builtIn))
    }
    return isPlugin ? Plugin.adapted(declaration, of: command) : declaration
  }

  /// At most one entry for each command. A transaction asks again for each of its lines.
  private static let declarations = Mutex<[ObjectIdentifier: CommandDeclaration]>([:])

  private static func declaration(of command: any ParsableCommand.Type) -> CommandDeclaration {
    if let known = declarations.withLock({ $0[ObjectIdentifier(command)] }) { return known }
    let declaration = CommandDeclaration(dump: command._dumpHelp())
    declarations.withLock { $0[ObjectIdentifier(command)] = declaration }
    return declaration
  }

  /// Returns the error for a word that names none of this group's commands.
  func unknownCommand(_ word: String) -> Failure {
    let suggestions = Self.titles(endingIn: word) + similarNames(to: word)
    var lines = ["unknown command \"\(word)\" for \"\(title)\""]
    if isGroup, !suggestions.isEmpty {
      lines += ["", "Did you mean this?"] + suggestions.map { "\t" + $0 } + [""]
    }
    lines.append("Run '\(title) --help' for usage.")
    return Failure(.error, lines.joined(separator: "\n"))
  }

  /// Returns the commands of both programs that have this name, such as `keelsonctl backup restore`.
  private static func titles(endingIn word: String) -> [String] {
    func titles(below parent: CommandPath) -> [String] {
      parent.children.flatMap { $0.names.last == word ? [$0.title] : titles(below: $0) }
    }
    let serverCommands = ["mirror", "open"]
    return titles(below: keelsonctl) + (serverCommands.contains(word) ? ["keelson " + word] : [])
  }

  /// Returns the names of the subcommands that the word begins or misses by one key, closest first.
  /// Two edits can make another word of it: `run` does not mean `prune`, nor `move` `remove`.
  private func similarNames(to word: String) -> [String] {
    command.configuration.subcommands.map { $0._commandName }
      .map { (name: $0, distance: EditDistance.between($0, word)) }
      .filter { $0.distance <= 1 || (word.count > 2 && $0.name.hasPrefix(word)) }
      .sorted { $0.distance < $1.distance }.map(\.name)
  }
}
