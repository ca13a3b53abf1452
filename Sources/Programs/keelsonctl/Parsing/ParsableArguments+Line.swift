internal import ArgumentParser

extension ParsableArguments {
  /// Parses a command on a line of standard input, as in `txn` and `watch -i`.
  /// - Parameter words: those after the command's name.
  static func parse(_ words: [String], of name: String) throws(Failure) -> Self {
    let list = ArgumentList(words, below: CommandPath(command: Line<Self>.self, names: [name]))
    // A line cannot ask for help, and must not run as if it had not.
    if let flag = list.flags.first(where: { $0.declared?.scope == .builtIn }) {
      throw Failure(.error, flag.unknownMessage)
    }

    guard let line = try list.command() as? Line<Self> else {
      fatalError("the parser has returned another command than \(name)")
    }
    return line.arguments
  }
}

private struct Line<Arguments: ParsableArguments>: ParsableCommand {
  static var configuration: CommandConfiguration { CommandConfiguration(commandName: "line") }

  @OptionGroup var arguments: Arguments
}
