internal import ArgumentParser

/// Rewrites ArgumentParser's errors as one line in etcdctl's wording.
///
/// The parser only exposes its errors as strings. A test pins the phrases that are matched here.
enum ParseFailure {
  /// Returns the error lines for an ArgumentParser message, which must not include the usage text.
  /// - Parameter typed: the arguments before they were normalized and translated.
  static func lines(for message: String, arguments: [String], typed: [String] = []) -> [String] {
    if let flag = quoted(in: message, after: "Unknown option ") {
      if flag.hasPrefix("--") {
        let name = String(flag.dropFirst(2).prefix { $0 != "=" })
        let hint = MomentHint.text(for: name, in: arguments)
        return ["unknown flag: " + spelling(of: name, in: arguments, typed: typed)]
          + (hint.map { [$0] } ?? [])
      }
      return ["unknown shorthand flag: '\(flag.dropFirst().first ?? "-")' in \(flag)"]
    }
    if message.hasPrefix("Unexpected argument"), let word = quoted(in: message, after: "argument ")
    {
      return unknownCommand(word, arguments)
    }
    if message.hasSuffix("unexpected arguments: ") || message.contains(" unexpected arguments"),
      let word = quoted(in: message, after: ": ")
    {
      return unknownCommand(word, arguments)
    }
    if message.hasPrefix("The value "), let value = quoted(in: message, after: "The value "),
      let flag = quoted(in: message, after: "is invalid for ")
    {
      let name = flag.split(separator: " ").first.map(String.init) ?? flag
      let unit = FlagUnit.allCases.first { flag.hasSuffix("<\($0.rawValue)>") }
      return [
        "invalid argument \"\(value)\" for \"\(name)\" flag: "
          + (unit?.expectation ?? "an integer is expected")
      ]
    }
    let firstLine = message.split(separator: "\n").first.map(String.init) ?? message
    return [firstLine]
  }

  /// Returns the message for an unknown command, with suggestions.
  static func lines(for unknownSubcommand: CommandTree.UnknownCommand) -> [String] {
    var lines = [
      "unknown command \"\(unknownSubcommand.word)\" for \"\(unknownSubcommand.parent)\""
    ]
    let suggestions = unknownSubcommand.elsewhere + unknownSubcommand.similar
    if !suggestions.isEmpty {
      lines += ["", "Did you mean this?"] + suggestions.map { "\t" + $0 } + [""]
    }
    return lines + ["Run '\(unknownSubcommand.parent) --help' for usage."]
  }

  /// Returns a flag as the user wrote it, which may be a short or a released spelling.
  private static func spelling(of name: String, in arguments: [String], typed: [String]) -> String {
    let words = arguments.filter { !$0.hasPrefix("-") }
    for argument in typed.prefix(while: { $0 != "--" }) {
      guard let long = ArgumentNormalizer.longName(of: argument, behind: words.first),
        ReleasedSpellings.name(of: long, in: words) == name
      else { continue }
      return argument.hasPrefix("--") ? "--" + long : String(argument.prefix(2))
    }
    return "--" + name
  }

  private static func unknownCommand(_ word: String, _ arguments: [String]) -> [String] {
    if let unknownSubcommand = CommandTree.unknownSubcommand(
      among: arguments.filter { !$0.hasPrefix("-") })
    {
      return lines(for: unknownSubcommand)
    }
    var path = ["keelsonctl"]
    for argument in arguments {
      if argument == word || argument.hasPrefix("-") { break }
      path.append(argument)
    }
    return lines(
      for: CommandTree.UnknownCommand(word: word, parent: path.joined(separator: " "), similar: []))
  }

  /// Returns the single-quoted string that follows `marker`.
  private static func quoted(in message: String, after marker: String) -> String? {
    guard let range = message.firstRange(of: marker + "'") else { return nil }
    let rest = message[range.upperBound...]
    guard let end = rest.firstIndex(of: "'") else { return nil }
    return String(rest[..<end])
  }
}
