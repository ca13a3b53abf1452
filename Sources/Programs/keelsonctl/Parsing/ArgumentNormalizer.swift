/// Rewrites etcdctl-style arguments into the order and spelling that ArgumentParser accepts.
///
/// Flags may appear anywhere, even before the command. Boolean flags may have a value (`--hex=false`). Short flags may
/// have an attached value (`-wjson`) or be combined (`-Aw`). Arguments after `--` are unchanged, and so are unknown
/// flags, which the parser reports.
///
/// An unset shell variable must not change what a command does. So a flag is never the value of the
/// one before it, and an empty value is an error, unless etcdctl or kubectl gives it a meaning.
enum ArgumentNormalizer {
  static func normalized(_ arguments: [String]) throws(Failure) -> [String] {
    let joined = try reordered(arguments)
    let end = joined.firstIndex(of: "--") ?? joined.count
    var result: [String] = []
    for argument in joined[..<end] {
      guard let flag = Flag(argument, behind: nil), flag.value == "", FlagTable.contains(flag.name)
      else {
        result.append(argument)
        continue
      }
      // After `--name=`, the parser would take the next argument for the value.
      switch flag.name {
      case "api-group": result += [flag.spelling, ""]
      case "prefix" where joined.first == "make-mirror": break
      case let name where FlagTable.omittedIfEmpty.contains(name): break
      default: throw .badArguments("empty string is passed to \(flag.spelling) option")
      }
    }
    return result + joined[end...]
  }

  /// Returns the long name of a flag, or nil if the argument is not one.
  static func longName(of argument: String, behind command: String?) -> String? {
    Flag(argument, behind: command)?.name
  }

  /// Puts the command first, and joins each flag with its value.
  private static func reordered(_ arguments: [String]) throws(Failure) -> [String] {
    var own: [String] = []
    var globals: [String] = []
    var arguments = arguments
    var position = 0
    // The first word that is not a flag.
    var command: String?
    // Flags before the command whose meaning depends on it.
    var deferred: [String] = []
    while position < arguments.count {
      let argument = arguments[position]
      position += 1
      if argument == "--", position == arguments.count, command == "watch" {
        // Reject a trailing `--` here, because ArgumentParser cannot detect it.
        throw .badArguments("bad number of arguments (found separator --, but no commands)")
      }
      if argument == "--" {
        return CommandTree.commandFirst(own) + globals + Array(arguments[(position - 1)...])
      }
      guard var flag = Flag(argument, behind: command) else {
        own.append(argument)
        if command == nil, !argument.hasPrefix("-") {
          command = argument
          arguments.insert(contentsOf: deferred, at: position)
        }
        continue
      }
      if command == nil, ["prefix", "interactive"].contains(flag.name) {
        deferred.append(argument)
        // --prefix takes a value in some commands.
        if argument == "--prefix", let next = arguments[position...].first, !next.hasPrefix("-"),
          CommandTree.unknownSubcommand(among: [next]) != nil
        {
          deferred.append(next)
          position += 1
        }
        continue
      }
      if let letters = flag.joined, FlagTable.isSwitch(flag.name) {
        arguments.insert("-" + letters, at: position)
        flag.value = nil
      }
      if FlagTable.globalSwitches.contains(flag.name) {
        let isOn = try flag.boolean()
        globals.append((isOn ? "--" : "--no-") + flag.name)
      } else if FlagTable.invertedSwitches.contains(flag.name) {
        own.append((try flag.boolean() ? "--" : "--no-") + flag.name)
      } else if flag.name == "interactive", command == "user" {
        // `--interactive` defaults to true for `user`, and to false for other commands.
        own.append(try flag.boolean() ? "--interactive" : "--no-interactive")
      } else if FlagTable.switches.contains(flag.name), !isOption(flag, of: command) {
        if try flag.boolean() { own.append("--" + flag.name) }
      } else if FlagTable.globalOptions.contains(flag.name) || FlagTable.options.contains(flag.name)
        || isOption(flag, of: command)
      {
        let next = arguments[position...].prefix(1).first { !isFlag($0, behind: command) }
        guard let value = flag.value ?? next
        else { throw Failure(.error, "flag needs an argument: \(flag.spelling)") }
        if flag.value == nil { position += 1 }
        let joined = "--\(flag.name)=\(value)"
        if FlagTable.globalOptions.contains(flag.name) {
          globals.append(joined)
        } else {
          own.append(joined)
        }
      } else {
        own.append(argument)
      }
    }
    return CommandTree.commandFirst(command == nil ? own + deferred : own) + globals
  }

  private static func isFlag(_ argument: String, behind command: String?) -> Bool {
    guard let flag = Flag(argument, behind: command) else { return false }
    return flag.joined == nil && FlagTable.contains(flag.name)
  }

  private static func isOption(_ flag: Flag, of command: String?) -> Bool {
    command.flatMap { FlagTable.optionsOfCommands[$0] }?.contains(flag.name) ?? false
  }

  /// One flag as it was written.
  private struct Flag {
    var name: String
    /// The value after `=`, or attached to a short flag.
    var value: String?
    /// The flag's spelling in error messages.
    var spelling: String
    /// The characters after a short flag without `=`: its value, or more short flags if it takes none.
    var joined: String?

    init?(_ argument: String, behind command: String?) {
      if argument.hasPrefix("--") {
        let parts = argument.dropFirst(2).split(
          separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        name = String(parts[0])
        value = parts.count > 1 ? String(parts[1]) : nil
        spelling = "--" + name
      } else if argument.hasPrefix("-"), argument.count > 1 {
        let letter = argument[argument.index(after: argument.startIndex)]
        guard let long = FlagTable.longName(letter, behind: command) else { return nil }
        let rest = argument.dropFirst(2)
        name = long
        value = rest.isEmpty ? nil : String(rest.hasPrefix("=") ? rest.dropFirst() : rest)
        joined = rest.isEmpty || rest.hasPrefix("=") ? nil : String(rest)
        spelling = "'\(letter)' in -\(letter)"
      } else {
        return nil
      }
    }

    func boolean() throws(Failure) -> Bool {
      guard let value else { return true }
      // kubectl distinguishes client-side from server-side dry runs. Here they are the same.
      if name == "dry-run", let boolean = ["client": true, "server": true, "none": false][value] {
        return boolean
      }
      guard let boolean = GoSyntax.boolean(value) else {
        throw Failure(
          .error,
          "invalid argument \"\(value)\" for \"--\(name)\" flag: "
            + "true or false is expected")
      }
      return boolean
    }
  }
}
