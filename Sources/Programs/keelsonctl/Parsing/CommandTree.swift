internal import ArgumentParser
internal import KeelsonPrimitives

/// Walks the command tree to detect unknown subcommands, for which the parser would only print the parent's help.
enum CommandTree {
  struct UnknownCommand: Equatable {
    var word: String
    /// The parent command, such as `keelsonctl lease`.
    var parent: String
    /// Subcommands with a similar spelling, closest first.
    var similar: [String]
    /// The commands that have exactly this name, below other parents.
    var elsewhere: [String] = []
  }

  /// Returns the first unknown subcommand if help was requested. Otherwise the parser reports it.
  static func unknownSubcommand(in arguments: [String]) -> UnknownCommand? {
    let words = arguments.prefix { $0 != "--" }
    let hasHelpFlag = words.contains("--help") || words.contains("-h")
    var rest = words.filter { !$0.hasPrefix("-") }[...]
    if rest.first == "help" {
      rest.removeFirst()
    } else if !hasHelpFlag {
      return nil
    }
    return unknownSubcommand(among: rest)
  }

  /// Returns the first word that names a top-level command or an object command, also in a malformed command line.
  static func command(in arguments: [String]) -> String? {
    let words = (try? ArgumentNormalizer.normalized(arguments)) ?? arguments
    let names = words.filter { walk([$0]).unknownSubcommand == nil }
    let isObjectCommand = names.first == "kube" && words.count > 1
    return isObjectCommand ? words[1] : names.first
  }

  /// Returns the command of a normalized command line, and the words that name it.
  static func selection(in arguments: [String]) -> (
    command: any ParsableCommand.Type, path: [String]
  ) {
    let end = walk(arguments.prefix { $0 != "--" }.filter { !$0.hasPrefix("-") })
    return (end.command, end.path.split(separator: " ").dropFirst().map(String.init))
  }

  /// Returns the first unknown subcommand, starting at the root.
  static func unknownSubcommand(among words: some Sequence<String>) -> UnknownCommand? {
    let end = walk(words)
    return end.unknownSubcommand.map { word in
      let inner = end.command.configuration.subcommands
      return UnknownCommand(
        word: word, parent: end.path, similar: similar(to: word, among: inner),
        elsewhere: paths(to: word))
    }
  }

  /// Returns the full names of all commands that end with a word, such as `keelsonctl backup restore`.
  static func paths(to word: String) -> [String] {
    func paths(below parent: any ParsableCommand.Type, _ path: String) -> [String] {
      parent.configuration.subcommands.flatMap { command in
        let path = path + " " + command._commandName
        return names(of: command).contains(word) ? [path] : paths(below: command, path)
      }
    }
    return paths(below: Keelsonctl.self, "keelsonctl")
  }

  /// Removes the global flags if the normalized arguments do not name a leaf command. A command group has no such
  /// flags, so the parser would complain about them instead of the wrong or missing subcommand.
  static func parsable(_ arguments: [String]) -> [String] {
    let end = walk(arguments.prefix { $0 != "--" }.filter { !$0.hasPrefix("-") })
    return end.command.configuration.subcommands.isEmpty
      ? arguments : arguments.filter { !FlagTable.isGlobal($0) }
  }

  /// Moves the words that name the command to the front: the parser accepts a command's flags only after its name.
  /// - Parameter arguments: each flag is joined with its value.
  static func commandFirst(_ arguments: [String]) -> [String] {
    let words = arguments.indices.filter { !arguments[$0].hasPrefix("-") }
    let end = walk(words.map { arguments[$0] })
    let names = Array(words.prefix(end.path.count { $0 == " " }))
    return (names + arguments.indices.filter { !names.contains($0) }).map { arguments[$0] }
  }

  /// The number of leading arguments that must not be empty, for commands in which others may be:
  /// keys, values, the arguments of a program, and names that etcdctl leaves to the server.
  private static let requiredArguments = [
    "put": 0, "get": 0, "del": 0, "watch": 0, "role": 0, "user": 0, "kube decode": 0,
    "lock": 1, "elect": 1, "barrier": 1, "sequence": 1, "register": 2,
  ]

  /// Rejects the empty arguments of a normalized command line, which come from unset variables.
  static func checkEmptyArguments(_ arguments: [String]) throws(Failure) {
    let words = zip([""] + arguments, arguments)
      .filter { $0.0 != "--api-group" && !$0.1.hasPrefix("-") }.map(\.1)
    guard let empty = words.firstIndex(of: "") else { return }
    let names = walk(words).path.split(separator: " ").dropFirst()
    let count = requiredArguments[names.joined(separator: " ")] ?? requiredArguments[words[0]]
    if empty - names.count < count ?? .max {
      throw .badArguments("argument \(empty - names.count + 1) is empty")
    }
  }

  /// Follows words from the root to a command, stopping at the first unknown subcommand.
  private static func walk(
    _ words: some Sequence<String>
  ) -> (command: any ParsableCommand.Type, path: String, unknownSubcommand: String?) {
    var command: any ParsableCommand.Type = Keelsonctl.self
    var path = "keelsonctl"
    for word in words {
      let inner = command.configuration.subcommands
      if inner.isEmpty { break }
      let own = inner.first { names(of: $0).contains(word) }
      guard let next = own ?? (command == Keelsonctl.self ? ObjectCommands.implied(by: word) : nil)
      else { return (command, path, word) }
      command = next
      path += " " + word
    }
    return (command, path, nil)
  }

  private static func names(of command: any ParsableCommand.Type) -> [String] {
    [command._commandName] + command.configuration.aliases
  }

  static func similar(
    to word: String, among commands: [any ParsableCommand.Type]
  ) -> [String] {
    let farthest = max(2, word.count / 3)
    return commands.flatMap(names).map { ($0, EditDistance.between($0, word)) }
      .filter { $0.1 <= farthest || (word.count > 2 && $0.0.hasPrefix(word)) }
      .sorted { $0.1 < $1.1 }.map(\.0)
  }
}
