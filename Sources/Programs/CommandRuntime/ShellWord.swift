/// Quotes the words of commands that are printed for pasting into a shell.
package enum ShellWord {
  /// Returns a word that a POSIX shell reads as exactly this text.
  package static func quoted(_ word: String) -> String {
    // A quotation mark and a combining mark would form one `Character`.
    let scalars = word.unicodeScalars
    if !scalars.isEmpty, scalars.allSatisfy(isPlain) { return word }
    if scalars.allSatisfy(Output.isPrintable) {
      return "'" + scalars.map { $0 == "'" ? #"'\''"# : String($0) }.joined() + "'"
    }

    // A shell without `$'…'` must not see a quotation mark either.
    let escaped = scalars.map { scalar in
      if Output.isPrintable(scalar), scalar != "'", scalar != "\\" { return String(scalar) }
      let bytes = String(scalar).utf8.map { "\\x" + GoSyntax.hexadecimal(UInt32($0), width: 2) }
      return bytes.joined()
    }
    return "$'" + escaped.joined() + "'"
  }

  /// Returns a command line with these words.
  package static func line(_ words: [String]) -> String { words.map(quoted).joined(separator: " ") }

  private static func isPlain(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar {
    case "a"..."z", "A"..."Z", "0"..."9": true
    default: "-_./:=,@+".unicodeScalars.contains(scalar)
    }
  }
}
