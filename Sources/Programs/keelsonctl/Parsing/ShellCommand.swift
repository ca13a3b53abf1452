/// A command line that a message offers for pasting into a shell.
struct ShellCommand: CustomStringConvertible {
  /// Each flag is joined with its value.
  var words: [String]

  private static let secretFlags: Set<Substring> = ["--password", "--token"]

  var description: String { ShellWord.line(words.map(Self.withoutSecret)) }

  private static func withoutSecret(_ word: String) -> String {
    let flag = word.prefix { $0 != "=" }
    if secretFlags.contains(flag) { return "\(flag)=\(flag.dropFirst(2).uppercased())" }
    // The command then asks for the password.
    let mayHavePassword = flag == "--user" && Plugin.flags == nil
    return mayHavePassword ? String(word.prefix { $0 != ":" }) : word
  }
}
