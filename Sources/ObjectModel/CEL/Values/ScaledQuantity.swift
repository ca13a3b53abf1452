internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A resource quantity in CEL. Whether it counts as an integer depends on how it was written: `1k` does, and `1000m` and
/// `1.5Gi` do not.
public struct ScaledQuantity: Sendable {
  /// The value, whose magnitude may exceed 2⁶³ − 1.
  private let exact: Int128
  /// See `Quantity.scale(of:)`.
  private let scale: Int?

  private static let unit: Int128 = 1_000_000_000

  init?(_ text: ByteString) {
    // A suffix alone means zero.
    let hasNumber = text.first.map { $0 <= "9" } ?? true
    let complete = hasNumber ? text : "0" + text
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

  var negated: ScaledQuantity { ScaledQuantity(billionths: -exact, scale: scale) }

  func adding(_ other: ScaledQuantity) -> ScaledQuantity {
    let sum = billionths + other.billionths
    guard let scale, let otherScale = other.scale else {
      return ScaledQuantity(billionths: sum, scale: nil)
    }
    if other.exact == 0 { return self }
    if exact == 0 { return other }
    return ScaledQuantity(billionths: sum, scale: min(scale, otherScale))
  }
}
