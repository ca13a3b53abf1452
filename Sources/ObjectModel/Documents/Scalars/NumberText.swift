public import KeelsonPrimitives

/// Formats floating-point numbers as Go's JSON encoder does.
public enum NumberText {
  /// Returns the shortest representation that round-trips. Magnitudes below 1e-6 or from 1e21 up get an exponent.
  public static func text(_ number: Double) -> ByteString {
    guard number.isFinite, number != 0 else { return "0" }
    let (digits, exponent) = decimal(number.magnitude)
    let sign = number < 0 ? "-" : ""
    if exponent < -6 || exponent >= 21 {
      let fraction = digits.count > 1 ? "." + ByteString(decoding: digits[1...]) : ""
      return sign + ByteString(decoding: digits[..<1]) + fraction
        + (exponent < 0 ? "e-\(-exponent)" : "e+\(exponent)")
    }
    if exponent < 0 {
      return sign + "0." + ByteString(repeating: "0", count: -exponent - 1)
        + ByteString(decoding: digits)
    }
    if digits.count <= exponent + 1 {
      return sign + ByteString(decoding: digits)
        + ByteString(repeating: "0", count: exponent + 1 - digits.count)
    }
    return sign + ByteString(decoding: digits[...exponent]) + "."
      + ByteString(decoding: digits[(exponent + 1)...])
  }

  /// Returns the digits d1 d2 d3 … and the exponent e of d1.d2d3… × 10^e, taken from `description`.
  private static func decimal(_ magnitude: Double) -> (digits: [UInt8], exponent: Int) {
    var digits: [UInt8] = []
    var exponent = 0
    var point: Int?
    let text = Array(magnitude.description.utf8)
    for (index, byte) in text.enumerated() {
      if byte == UInt8(ascii: ".") {
        point = digits.count
      } else if byte == UInt8(ascii: "e") {
        exponent = Int(ByteString(decoding: text[(index + 1)...])) ?? 0
        break
      } else {
        digits.append(byte)
      }
    }
    exponent += (point ?? digits.count) - 1
    let leading = digits.prefix { $0 == UInt8(ascii: "0") }.count
    digits.removeFirst(leading)
    exponent -= leading
    while digits.last == UInt8(ascii: "0") { digits.removeLast() }
    return (digits, exponent)
  }
}
