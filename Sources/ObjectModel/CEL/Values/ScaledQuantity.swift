internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A resource quantity in CEL. Whether it counts as an integer depends on how it was written: `1k` does, and `1000m` and
/// `1.5Gi` do not.
public struct ScaledQuantity: Sendable {
  /// The value, whose magnitude may exceed 2⁶³ − 1.
  private let exact: Int128
  /// See `Quantity.scale(of:)`.
  private let scale: Int?
  /// Whether this is the result of `add` or `sub`. In Kubernetes that is another Go type, which `==` accepts only as
  /// its left operand.
  private(set) var isSum = false

  private static let unit: Int128 = 1_000_000_000

  init?(_ text: ByteString) {
    // A sign, a point or a suffix without digits means zero.
    let sign = text.prefix(text.hasPrefix("+") || text.hasPrefix("-") ? 1 : 0)
    let rest = text.dropFirst(sign.count)
    let hasNumber = text.isEmpty || rest.utf8.first { $0 != UInt8(ascii: ".") }.map(isDigit) == true
    let complete: ByteString = hasNumber ? text : "\(sign)0\(rest)"
    guard let quantity = Quantity(saturating: complete) else { return nil }

    exact = quantity.billionths
    scale = Quantity.scale(of: complete)
    if !hasNumber, scale == nil { return nil }
  }

  init(_ integer: Int64) { self.init(billionths: Int128(integer) * Self.unit, scale: 0) }

  private init(billionths: Int128, scale: Int?) {
    exact = billionths
    self.scale = scale
  }

  /// The value with its magnitude capped at 2⁶³ − 1.
  var billionths: Int128 { min(max(exact, -Quantity.billionthsMax), Quantity.billionthsMax) }

  var integer: Int64? {
    guard let scale, scale >= 0 else { return nil }
    return Int64(exactly: exact / Self.unit)
  }

  func subtracting(_ other: ScaledQuantity) -> ScaledQuantity {
    // Kubernetes negates in 64 bits while the result fits, and there the smallest integer stays negative.
    let wraps = other.integer == .min && (integer ?? -1) >= 0
    return adding(wraps ? other : ScaledQuantity(billionths: -other.exact, scale: other.scale))
  }

  func adding(_ other: ScaledQuantity) -> ScaledQuantity {
    var result = sum(with: other)
    result.isSum = true
    return result
  }

  private func sum(with other: ScaledQuantity) -> ScaledQuantity {
    let sum = billionths + other.billionths
    guard let scale, let otherScale = other.scale else {
      return ScaledQuantity(billionths: sum, scale: nil)
    }
    if other.exact == 0 { return self }
    if exact == 0 { return other }
    return ScaledQuantity(billionths: sum, scale: min(scale, otherScale))
  }
}
