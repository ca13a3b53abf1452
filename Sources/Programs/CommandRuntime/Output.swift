internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonDocuments
package import KeelsonPrimitives

/// Unbuffered writes to standard output and standard error.
///
/// A terminal gets control characters as escapes, so that no key, value, name or message can act
/// on it. A pipe or a file gets every byte as it is.
package enum Output {
  private static let isOutputTerminal = isatty(STDOUT_FILENO) == 1
  private static let isErrorTerminal = isatty(STDERR_FILENO) == 1

  /// Writes to standard output, and exits on failure: silently for a broken pipe, otherwise with the reason.
  package static func write(_ bytes: Bytes) { send(isOutputTerminal ? escaped(bytes) : bytes) }

  package static func write(_ text: String) { write(Bytes(text.utf8)) }

  /// Writes text that `Palette` has painted, and keeps its colours.
  package static func write(styled bytes: Bytes) {
    send(isOutputTerminal ? escaped(bytes, keeping: Palette.sequences) : bytes)
  }

  package static func write(styled text: ByteString) { write(styled: Bytes(text.utf8)) }

  package static func writeError(_ text: String) {
    let bytes = Bytes(text.utf8)
    _ = Descriptor.write(isErrorTerminal ? escaped(bytes) : bytes, to: STDERR_FILENO)
  }

  /// Replaces the current line of standard error, if that is a terminal.
  static func replaceLine(with text: String) {
    guard isErrorTerminal else { return }
    _ = Descriptor.write(Bytes("\r\u{1b}[K".utf8) + escaped(Bytes(text.utf8)), to: STDERR_FILENO)
  }

  /// Escapes invalid UTF-8, and control characters other than newlines and tabs.
  /// - Parameter sequences: the escape sequences that stay.
  package static func escaped(_ bytes: Bytes, keeping sequences: [Bytes] = []) -> Bytes {
    var result: Bytes = []
    var position = 0
    while position < bytes.count {
      let byte = bytes[position]
      var length = 1
      if byte >= 0x20 && byte < 0x7f || byte == 0x0a || byte == 0x09 {
        result.append(byte)
      } else if let kept = sequences.first(where: { bytes[position...].starts(with: $0) }) {
        result += kept
        length = kept.count
      } else if case (let scalar?, let count) = GoSyntax.scalar(bytes, at: position) {
        let code = String(scalar.value, radix: 16)
        result += (isPrintable(scalar) ? String(scalar) : "\\u{\(code)}").utf8
        length = count
      } else {
        result += ("\\x" + GoSyntax.hexadecimal(UInt32(byte), width: 2)).utf8
      }
      position += length
    }
    return result
  }

  /// Returns false for a character that moves the cursor, or reorders the text around it.
  static func isPrintable(_ scalar: Unicode.Scalar) -> Bool {
    YAMLText.isPrintable(scalar) && scalar != "\n" && !scalar.properties.isBidiControl
  }

  private static func send(_ bytes: Bytes) {
    if Descriptor.write(bytes, to: STDOUT_FILENO) { return }
    if errno == EPIPE { _exit(ExitStatus.error.rawValue) }
    let reason = unsafe String(cString: strerror(errno)).lowercased()
    writeError("Error: standard output cannot be written: \(reason)\n")
    _exit(ExitStatus.inputOutput.rawValue)
  }
}
