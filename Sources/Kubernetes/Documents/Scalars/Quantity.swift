/// An amount of something, as the Kubernetes API writes it: `500m`, `2Gi`, `1e3`, `0.5`.
///
/// Holds any decimal number of at most 38 digits; what the API rounds (below a billionth) is rounded up as there.
public struct Quantity: Hashable, Sendable {
  /// How the amount is written.
  public enum Format: Hashable, Sendable {
    case decimal, binary, exponent
  }

  /// The amount in billionths.
  public private(set) var billionths: Int128
  /// How it was written.
  private(set) var format: Format

  /// 2⁶³ − 1 in billionths. Kubernetes caps quantities with a binary suffix at this value.
  public static let billionthsMax = Int128(Int64.max) * 1_000_000_000

  public init(billionths: Int128) {
    self.billionths = billionths
    format = .decimal
  }

  public init(_ count: Int) { self.init(billionths: Int128(count) * 1_000_000_000) }

  /// Parses a quantity with any number of digits. A magnitude above `billionthsMax` stays above it, but is not exact.
  public init?(saturating text: String) {
    guard let billionths = QuantityText(text)?.saturatedBillionths(of: text) else { return nil }
    self.init(billionths: billionths)
  }

  /// Reads an amount; nil if the text is none, or too large to be held.
  public init?(_ text: String) {
    guard let parts = QuantityText(text) else { return nil }
    self.init(parts)
  }

  private init?(_ parts: QuantityText) {
    guard let amount = parts.billionths else { return nil }
    billionths = amount
    format = parts.format
  }

  /// Whether a text is an amount, even one that is too large to be held.
  public static func isValid(_ text: String) -> Bool { QuantityText(text) != nil }

  /// Both amounts together, written like this one unless it is zero; the larger one if nobody could count their sum.
  public func adding(_ other: Quantity) -> Quantity {
    if billionths == 0 { return other }
    var sum = self
    let (amount, overflows) = billionths.addingReportingOverflow(other.billionths)
    sum.billionths = overflows ? max(billionths, other.billionths) : amount
    return sum
  }

  /// What is left without another amount, written like this one; nil if nothing is.
  public func remainder(without other: Quantity) -> Quantity? {
    if billionths <= other.billionths { return nil }
    var rest = self
    let (amount, overflows) = billionths.subtractingReportingOverflow(other.billionths)
    if !overflows { rest.billionths = amount }
    return rest
  }

  /// The next whole amount, away from zero; this one if it is whole, or nobody could count the next one.
  public var roundedUp: Quantity { roundedUp(to: 1_000_000_000) }

  func roundedUp(to unit: Int128) -> Quantity {
    let rest = billionths % unit
    if rest == 0 { return self }
    var rounded = self
    let (amount, overflows) = (billionths - rest).addingReportingOverflow(rest > 0 ? unit : -unit)
    if !overflows { rounded.billionths = amount }
    return rounded
  }

  /// The text as the API answers it; nil if it is no amount.
  public static func canonical(_ text: String) -> String? {
    guard let parts = QuantityText(text) else { return nil }
    return parts.isPreserved ? text : Quantity(parts)?.canonical
  }

  /// The one way in which the API writes this amount: no fraction, and the largest suffix that needs none.
  public var canonical: String {
    if billionths == 0 { return "0" }
    let magnitude = billionths.magnitude
    let sign = billionths < 0 ? "-" : ""
    let unit: UInt128 = 1_000_000_000
    // Binary suffixes are for whole numbers from 1024 on.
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
    // There is no suffix beyond `E`, but there are larger exponents.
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
