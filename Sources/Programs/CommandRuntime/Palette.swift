internal import Glibc
internal import KeelsonLinuxEnvironment
package import KeelsonPrimitives

/// Colours text for a person at a terminal. For any other reader, it returns the text unchanged.
///
/// Callers escape the control characters in users' text first, and print with `Output.write(styled:)`.
package struct Palette: Sendable {
  /// The raw values are the parameters of "Select Graphic Rendition" (ECMA-48, section 8.3.117).
  package enum Style: Int, CaseIterable, Sendable {
    case bold = 1
    case faint = 2
    case red = 31
    case green = 32
    case yellow = 33
    case cyan = 36
  }

  package static let standardOutput = Palette(descriptor: STDOUT_FILENO)
  package static let standardError = Palette(descriptor: STDERR_FILENO)

  /// The escape sequences that `paint` adds.
  package static let sequences = ([0] + Style.allCases.map(\.rawValue)).map {
    Bytes("\u{1b}[\($0)m".utf8)
  }

  package let isEnabled: Bool

  /// Follows no-color.org. As in git, a terminal must also name a type other than `dumb`.
  package init(isTerminal: Bool, environment: [String: String]) {
    let isDeclined = environment["NO_COLOR", default: ""] != ""
    let isCapable = !["", "dumb"].contains(environment["TERM", default: ""])
    isEnabled = isTerminal && isCapable && !isDeclined
  }

  private init(descriptor: Int32) {
    self.init(isTerminal: isatty(descriptor) == 1, environment: Subprocess.environment)
  }

  package func paint(_ text: ByteString, _ style: Style?) -> ByteString {
    guard isEnabled, let style, !text.isEmpty else { return text }
    return "\u{1b}[\(style.rawValue)m" + text + "\u{1b}[0m"
  }

  /// Colours a line of a plan or a diff by the sign at its start.
  package func change(_ line: ByteString) -> ByteString {
    switch line.utf8.first {
    case UInt8(ascii: "+"): paint(line, .green)
    case UInt8(ascii: "-"): paint(line, .red)
    case UInt8(ascii: "~"): paint(line, .yellow)
    case UInt8(ascii: "!"): paint(line, .bold)
    case UInt8(ascii: "@"): paint(line, .cyan)
    default: line
    }
  }

  /// Colours the unified diff of one object.
  package func diff(_ text: ByteString) -> ByteString {
    guard isEnabled else { return text }
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map { ByteString($0) }
    // The names of the two sides start with the same signs as changes.
    let header = lines.prefix { !$0.hasPrefix("@@") }
    let painted = header.map { paint($0, .bold) } + lines.dropFirst(header.count).map(change)
    return painted.joined(separator: "\n")
  }
}
