/// One flag on a command line.
struct GivenFlag: Sendable {
  /// The flag as it was typed, without its value: `--rev` or `-w`.
  let spelling: String
  /// Nil if the command has no such flag.
  let declared: CommandDeclaration.Flag?
  var value: String?
  /// Whether the value was the next argument.
  var hasSeparateValue = false

  var isShort: Bool { !spelling.hasPrefix("--") }

  /// The flag for a command line in a message: with its long name, and joined with its value.
  var words: [String] {
    if declared == nil, hasSeparateValue, let value { return [spelling, value] }
    let name = declared.map { "--" + $0.name } ?? spelling
    return [name + (value.map { "=" + $0 } ?? "")]
  }

  /// Returns the value of a flag that takes one.
  func requireValue() throws(Failure) -> String {
    if let value { return value }
    throw Failure(.error, "flag needs an argument: \(pflagSpelling)", advice: .usage)
  }

  /// Returns the value of a boolean flag.
  func boolean() throws(Failure) -> Bool {
    guard let value else { return true }
    // kubectl distinguishes client-side from server-side dry runs. Here they are the same.
    let dryRuns =
      declared?.name == "dry-run" ? ["client": true, "server": true, "none": false] : [:]
    guard let boolean = dryRuns[value] ?? GoSyntax.boolean(value) else {
      throw invalidValue("true or false is expected")
    }
    return boolean
  }

  func invalidValue(_ expectation: String) -> Failure {
    let name = declared.map { "--" + $0.name } ?? spelling
    return Failure(
      .error, "invalid argument \"\(value ?? "")\" for \"\(name)\" flag: \(expectation)")
  }

  /// The start of the error for a flag that the command does not have, as in etcdctl.
  var unknownMessage: String { "unknown \(isShort ? "shorthand " : "")flag: \(pflagSpelling)" }

  private var pflagSpelling: String {
    isShort ? "'\(spelling.dropFirst())' in \(spelling)" : spelling
  }
}
