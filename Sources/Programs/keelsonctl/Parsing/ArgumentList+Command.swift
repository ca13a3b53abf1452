internal import ArgumentParser

extension ArgumentList {
  /// The flags for which an empty value means none, as in etcdctl. For any other flag, an empty
  /// value comes from an unset shell variable, and is an error.
  static let omittedIfEmpty: Set<String> = [
    "user", "password", "discovery-srv", "discovery-srv-name", "order", "sort-by", "wal-dir",
    "new-user-password", "dest-prefix", "dest-cacert", "dest-cert", "dest-key", "dest-user",
    "dest-password",
  ]

  /// The number of leading arguments that must not be empty, for commands in which others may be:
  /// keys, values, the arguments of a program, and names that etcdctl leaves to the server.
  private static let requiredArguments = [
    "put": 0, "get": 0, "del": 0, "watch": 0, "role": 0, "user": 0, "kube decode": 0,
    "lock": 1, "elect": 1, "barrier": 1, "sequence": 1, "register": 2,
  ]

  /// Checks the flags and arguments, and returns the command with their values.
  func command() throws(Failure) -> any ParsableCommand {
    let arguments = try parserArguments()
    do { return try path.command.parseAsRoot(arguments) } catch {
      throw invalidNumber() ?? Failure(.error, path.command.message(for: error), advice: .usage)
    }
  }

  /// Returns the flags and arguments in the form that ArgumentParser reads without ambiguity.
  func parserArguments() throws(Failure) -> [String] {
    try requireKnownFlags()

    var result: [String] = []
    for flag in flags {
      guard let declared = flag.declared, [.own, .global].contains(declared.scope) else { continue }
      let name = "--" + declared.name
      if !declared.isBoolean {
        result += try arguments(for: declared, value: flag.requireValue())
      } else if try flag.boolean() {
        result.append(name)
      } else if let inverse = declaration.inverse(of: declared) {
        result.append("--" + inverse.name)
      } else {
        result.removeAll { $0 == name }
      }
    }

    try checkWords()
    return result + words + (trailing.map { ["--"] + $0 } ?? [])
  }

  func requireKnownFlags() throws(Failure) {
    guard let flag = unknownFlag else { return }
    throw Failure(.error, flag.unknownMessage, advice: .forUnknown(flag, in: self))
  }

  private func arguments(for flag: CommandDeclaration.Flag, value: String) throws(Failure)
    -> [String]
  {
    if !value.isEmpty { return ["--\(flag.name)=\(value)"] }
    if Self.omittedIfEmpty.contains(flag.name) { return [] }
    if flag.name == "prefix", path.command == MakeMirror.self { return [] }
    // The name of the core group is empty. After `--name=`, the parser would take the next argument.
    if flag.name == "api-group" { return ["--" + flag.name, ""] }
    throw .badArguments("empty string is passed to --\(flag.name) option")
  }

  private func checkWords() throws(Failure) {
    let positional = declaration.arguments.filter { !$0.followsSeparator }
    let runsProgram = positional.count < declaration.arguments.count
    if runsProgram, trailing == [] {
      throw .usage("bad number of arguments (found separator --, but no commands)")
    }

    let given = runsProgram ? words : words + (trailing ?? [])
    if positional.isEmpty, let word = given.first { throw path.unknownCommand(word) }
    if given.count > positional.count, !positional.contains(where: \.isRepeating) {
      throw .usage("bad number of arguments")
    }

    // Empty arguments come from unset variables too.
    let required =
      Self.requiredArguments[path.names.joined(separator: " ")]
      ?? path.names.first.flatMap { Self.requiredArguments[$0] }
    if let empty = given.prefix(required ?? .max).firstIndex(of: "") {
      throw .badArguments("argument \(empty + 1) is empty")
    }
  }

  /// Returns the error for the first value that the parser rejects. Only numbers can be malformed.
  ///
  /// The parser's errors are opaque, so this gives it one flag at a time.
  private func invalidNumber() -> Failure? {
    for flag in flags {
      guard let declared = flag.declared, declared.scope == .own,
        let valueName = declared.valueName, flag.value != "",
        (try? path.command.parseAsRoot(flag.words)) == nil
      else { continue }
      return flag.invalidValue(
        FlagUnit(rawValue: valueName)?.expectation ?? "an integer is expected")
    }
    return nil
  }
}
