public import KeelsonPrimitives

/// Pretty-prints compact JSON with an indentation of two spaces, as Go does.
public struct JSONIndentation {
  public var depth: Int
  private var isInText = false
  private var isEscaped = false
  /// Whether the previous byte opened an object or array, which may turn out to be empty.
  private var isOpen = false

  public init(depth: Int = 0) { self.depth = depth }

  /// Appends a chunk of compact JSON. The state carries over to the next chunk. Indentation grows
  /// with depth times length, so the part that exceeds the budget stays on one line.
  public mutating func append(_ json: ArraySlice<UInt8>, to output: inout Bytes) {
    WorkBudget.presenting { indent(json, to: &output) }
  }

  private mutating func indent(_ json: ArraySlice<UInt8>, to output: inout Bytes) {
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
    guard WorkBudget.spend(bytes: 2 * depth) else { return }
    output.append(UInt8(ascii: "\n"))
    output.append(contentsOf: repeatElement(UInt8(ascii: " "), count: 2 * depth))
  }
}
