public import Primitives

/// Lays compact JSON out for people: a line for each member and element, indented by two spaces as Go does it.
public struct JSONIndentation {
  public var depth: Int
  private var isInText = false
  private var isEscaped = false
  /// Whether a bracket has been opened, and it is not known yet whether something is in it.
  private var isOpen = false

  /// - Parameter depth: how many levels lie around what is written.
  public init(depth: Int = 0) { self.depth = depth }

  /// Appends a piece of compact JSON; the next one goes on where it ends.
  public mutating func append(_ json: ArraySlice<UInt8>, to output: inout Bytes) {
    for byte in json {
      if isInText {
        output.append(byte)
        if !isEscaped, byte == UInt8(ascii: "\"") { isInText = false }
        isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
        continue
      }
      let closes = byte == UInt8(ascii: "}") || byte == UInt8(ascii: "]")
      if isOpen, !closes { breakLine(&output) }
      if closes {
        depth -= 1
        if !isOpen { breakLine(&output) }
      }
      isOpen = false
      output.append(byte)
      switch byte {
      case UInt8(ascii: "{"), UInt8(ascii: "["):
        depth += 1
        isOpen = true
      case UInt8(ascii: ","): breakLine(&output)
      case UInt8(ascii: ":"): output.append(UInt8(ascii: " "))
      case UInt8(ascii: "\""): isInText = true
      default: break
      }
    }
  }

  private func breakLine(_ output: inout Bytes) {
    output.append(UInt8(ascii: "\n"))
    output.append(contentsOf: repeatElement(UInt8(ascii: " "), count: 2 * depth))
  }
}
