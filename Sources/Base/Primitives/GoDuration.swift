/// Durations in Go's notation, which flags, Kubernetes and CEL use: `1h30m`, `1.5s`, `-20ms`.
///
/// Source: https://pkg.go.dev/time#ParseDuration.
public enum GoDuration {
  private static let units: [ByteString: Int64] = [
    "ns": 1, "us": 1000, "µs": 1000, "μs": 1000, "ms": 1_000_000, "s": 1_000_000_000,
    "m": 60_000_000_000, "h": 3_600_000_000_000,
  ]

  private static let unitsWithDays = units.merging(["d": 86_400_000_000_000]) { $1 }

  /// Parses a duration. Returns nil if it is malformed or overflows 64 bits of nanoseconds.
  public static func nanoseconds(_ text: ByteString) -> Int64? { nanoseconds(text, units) }

  /// Parses a duration in one of Keelson's own flags or objects, which may also have days: `7d`, `1d12h`.
  package static func nanoseconds(withDays text: ByteString) -> Int64? {
    nanoseconds(text, unitsWithDays)
  }

  private static func nanoseconds(_ text: ByteString, _ units: [ByteString: Int64]) -> Int64? {
    var rest = Array(text.utf8)[...]
    let isNegative = rest.first == UInt8(ascii: "-")
    if isNegative || rest.first == UInt8(ascii: "+") { rest.removeFirst() }
    if rest.elementsEqual("0".utf8) { return 0 }
    if rest.isEmpty { return nil }
    var sum: Int128 = 0
    while !rest.isEmpty {
      let whole = rest.prefix(while: isDigit)
      rest = rest.dropFirst(whole.count)
      var fraction: ArraySlice<UInt8> = []
      if rest.first == UInt8(ascii: ".") {
        rest.removeFirst()
        fraction = rest.prefix(while: isDigit)
        rest = rest.dropFirst(fraction.count)
      }
      let unit = rest.prefix { !isDigit($0) && $0 != UInt8(ascii: ".") }
      rest = rest.dropFirst(unit.count)
      guard whole.count + fraction.count > 0,
        let scale = units[ByteString(decoding: unit)]
      else { return nil }
      for (digits, isFraction) in [(whole, false), (fraction, true)] {
        guard let part = part(digits, isFraction: isFraction, scale: scale) else { return nil }
        sum += part
      }
      guard sum <= Int128(Int64.max) + 1 else { return nil }
    }
    return Int64(exactly: isNegative ? -sum : sum)
  }

  private static func part(
    _ digits: ArraySlice<UInt8>, isFraction: Bool, scale: Int64
  ) -> Int128? {
    var number: Int128 = 0
    var divisor: Int128 = 1
    for digit in isFraction ? digits.prefix(18) : digits {
      number = number * 10 + Int128(digit - 0x30)
      if isFraction { divisor *= 10 }
      if number > Int128(Int64.max) + 1 { return nil }
    }
    return number * Int128(scale) / divisor
  }

  /// Formats a duration in seconds: `90s`, `0.5s`.
  public static func secondsText(_ nanoseconds: Int64) -> ByteString {
    let magnitude = nanoseconds.magnitude
    var text = (nanoseconds < 0 ? "-" : "") + ByteString(magnitude / 1_000_000_000)
    let fraction = magnitude % 1_000_000_000
    if fraction > 0 {
      var digits = ByteString(1_000_000_000 + fraction).dropFirst()
      while digits.hasSuffix("0") { digits.removeLast() }
      text += "." + digits
    }
    return text + "s"
  }
}
