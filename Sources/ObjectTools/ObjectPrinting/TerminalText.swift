internal import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives

/// Makes untrusted strings from files and from the store safe to print on a terminal.
public enum TerminalText {
  private static let charactersMax = 2_000

  /// Escapes control characters, so that an object cannot inject terminal escape sequences,
  /// or reorder the text around it.
  public static func printable(_ text: ByteString) -> ByteString {
    // A diff may have megabytes, nearly all of them ASCII.
    if text.utf8.allSatisfy({ $0 >= UInt8(ascii: " ") && $0 <= UInt8(ascii: "~") }) { return text }

    var printable = ""
    for scalar in text {
      if YAMLText.isPrintable(scalar), scalar != "\n", !scalar.properties.isBidiControl {
        printable.append(scalar)
      } else {
        printable += "\\u{" + ByteString(scalar.value, radix: 16) + "}"
      }
    }
    return printable
  }

  /// Escapes control characters, and truncates the string to `charactersMax`.
  package static func message(_ text: ByteString) -> ByteString {
    let head = text.prefix(charactersMax)
    return printable(ByteString(head)) + (head.endIndex < text.endIndex ? "…" : "")
  }

  /// Escapes control characters other than newlines and tabs.
  public static func lines(_ text: ByteString) -> ByteString {
    text.parts(separatedBy: "\n").map { line in
      line.parts(separatedBy: "\t").map(printable).joined(separator: "\t")
    }.joined(separator: "\n")
  }
}
