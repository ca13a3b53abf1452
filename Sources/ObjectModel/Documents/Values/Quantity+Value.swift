internal import KeelsonPrimitives

extension Quantity {
  /// Rounds a quantity string up to a multiple of 0.001. Other values are returned unchanged.
  public static func roundedUpToMilli(_ value: Value) -> Value {
    guard let text = value.string, mayHaveSubMilliPart(text), let quantity = Quantity(text) else {
      return value
    }
    let rounded = quantity.roundedUp(to: 1_000_000)
    return rounded == quantity ? value : .string(rounded.canonical)
  }

  /// A cheap check for a `u` or `n` suffix, a decimal point, or a negative exponent.
  private static func mayHaveSubMilliPart(_ text: ByteString) -> Bool {
    text.utf8.last == UInt8(ascii: "u") || text.utf8.last == UInt8(ascii: "n")
      || text.utf8.dropFirst().contains { $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: ".") }
  }
}
