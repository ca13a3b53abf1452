internal import Documents

/// Makes untrusted strings from files and from the store safe to print on a terminal.
public enum TerminalText {
  private static let charactersMax = 2_000

  /// Escapes control characters, so that an object cannot inject terminal escape sequences.
  public static func printable(_ text: String) -> String {
    var printable = ""
    for scalar in text.unicodeScalars {
      if YAMLText.isPrintable(scalar), scalar != "\n" {
        printable.unicodeScalars.append(scalar)
      } else {
        printable += "\\u{" + String(scalar.value, radix: 16) + "}"
      }
    }
    return printable
  }

  /// Escapes control characters, and truncates the string to `charactersMax`.
  static func message(_ text: String) -> String {
    let head = text.prefix(charactersMax)
    return printable(String(head)) + (head.endIndex < text.endIndex ? "…" : "")
  }

  /// Escapes control characters other than newlines and tabs.
  public static func lines(_ text: String) -> String {
    text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
      line.split(separator: "\t", omittingEmptySubsequences: false).map { printable(String($0)) }
        .joined(separator: "\t")
    }.joined(separator: "\n")
  }
}
