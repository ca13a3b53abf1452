public import KeelsonPrimitives

/// A Kubernetes resource quantity: `500m`, `2Gi`, `1e3`, `0.5`.
///
/// It holds up to 38 decimal digits. As in Kubernetes, fractions below 10⁻⁹ are rounded up.
public struct Quantity: Hashable, Sendable {
  /// The notation: `DecimalSI`, `BinarySI` or `DecimalExponent`.
  public enum Format: Hashable, Sendable {
    case decimal, binary, exponent
  }

  public private(set) var billionths: Int128
  private(set) var format: Format

  /// 2⁶³ − 1 in billionths. Kubernetes caps quantities with a binary suffix at this value.
  public static let billionthsMax = Int128(Int64.max) * 1_000_000_000

  public init(billionths: Int128) {
    self.billionths = billionths
    format = .decimal
  }

  public init(_ count: Int) { self.init(billionths: Int128(count) * 1_000_000_000) }

  /// Parses a quantity with any number of digits. A magnitude above `billionthsMax` stays above it, but is not exact.
  public init?(saturating text: ByteString) {
    guard let billionths = QuantityText(text)?.saturatedBillionths(of: text) else { return nil }
    self.init(billionths: billionths)
  }

  /// Parses a quantity. Returns nil if it is malformed or too large.
  public init?(_ text: ByteString) {
    guard let parts = QuantityText(text) else { return nil }
    self.init(parts)
  }

  private init?(_ parts: QuantityText) {
    guard let amount = parts.billionths else { return nil }
    billionths = amount
    format = parts.format
  }

  /// Returns whether a string is a well-formed quantity, even if it is too large to represent.
  public static func isValid(_ text: ByteString) -> Bool { QuantityText(text) != nil }

  /// Returns the power of ten with which Kubernetes holds a quantity in 64 bits, or nil if it uses a big decimal.
  public static func scale(of text: ByteString) -> Int? { QuantityText(text)?.scale }

  /// Returns the sum in this quantity's format, or in the other's if this one is zero. On overflow, returns the larger
  /// value.
  public func adding(_ other: Quantity) -> Quantity {
    if billionths == 0 { return other }
    var sum = self
    let (amount, overflows) = billionths.addingReportingOverflow(other.billionths)
    sum.billionths = overflows ? max(billionths, other.billionths) : amount
    return sum
  }

  /// Returns the difference in this quantity's format, or nil if it is not positive.
  public func remainder(without other: Quantity) -> Quantity? {
    if billionths <= other.billionths { return nil }
    var rest = self
    let (amount, overflows) = billionths.subtractingReportingOverflow(other.billionths)
    if !overflows { rest.billionths = amount }
    return rest
  }

  /// The quantity rounded away from zero to an integer. It is unchanged if rounding would overflow.
  public var roundedUp: Quantity { roundedUp(to: 1_000_000_000) }

  func roundedUp(to unit: Int128) -> Quantity {
    let rest = billionths % unit
    if rest == 0 { return self }
    var rounded = self
    let (amount, overflows) = (billionths - rest).addingReportingOverflow(rest > 0 ? unit : -unit)
    if !overflows { rounded.billionths = amount }
    return rounded
  }

  /// Returns the string that kube-apiserver would serialize, or nil for an invalid quantity.
  public static func canonical(_ text: ByteString) -> ByteString? {
    guard let parts = QuantityText(text) else { return nil }
    return parts.isPreserved ? text : Quantity(parts)?.canonical
  }

  /// The canonical form: an integer with the largest possible suffix.
  public var canonical: ByteString {
    if billionths == 0 { return "0" }
    let magnitude = billionths.magnitude
    let sign = billionths < 0 ? "-" : ""
    let unit: UInt128 = 1_000_000_000
    // Binary suffixes apply only to integers of at least 1024.
    if format == .binary, magnitude % unit == 0, magnitude / unit >= 1024 {
      var number = magnitude / unit
      var steps = 0
      while number % 1024 == 0, steps < 6 {
        number /= 1024
        steps += 1
      }
      return "\(sign)\(number)\(QuantityText.suffix(steps, isBinary: true))"
    }
    var number = magnitude
    var steps = -3
    // `E` (10¹⁸) is the largest suffix, but the exponent format has no such limit.
    while number % 1000 == 0, steps < 6 || format == .exponent {
      number /= 1000
      steps += 1
    }
    if format == .exponent {
      return steps == 0 ? "\(sign)\(number)" : "\(sign)\(number)e\(3 * steps)"
    }
    return "\(sign)\(number)\(QuantityText.suffix(steps, isBinary: false))"
  }
}
