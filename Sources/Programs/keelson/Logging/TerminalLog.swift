internal import KeelsonCommandRuntime
internal import KeelsonPrimitives

/// Shortens and colours the lines of the format `console` for a person at a terminal.
struct TerminalLog {
  let palette: Palette

  /// Returns the time to the second, the level and the message. The caller is left out.
  func line(_ console: Bytes) -> Bytes {
    // The format escapes the tabs in messages, so each one here separates two columns.
    let columns = ByteString(decoding: console).split(separator: "\t").map { ByteString($0) }
    guard columns.count == 4 else { return console }

    let time = ByteString(columns[0].prefix { $0 != "." }) + "Z"
    let level = columns[1]
    let padding = ByteString(repeating: " ", count: max(1, 6 - level.count))
    let start = palette.paint(time, .faint) + " " + palette.paint(level, Self.style(of: level))
    return Bytes((start + padding + columns[3]).utf8)
  }

  private static func style(of level: ByteString) -> Palette.Style {
    switch level {
    case "debug": .faint
    case "info": .green
    case "warn": .yellow
    default: .red
    }
  }
}
