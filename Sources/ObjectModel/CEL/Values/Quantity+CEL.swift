internal import KeelsonDocuments

extension Quantity {
  /// The value in billionths as CEL uses it, with the magnitude capped at 2⁶³ − 1.
  var capped: Int128 { min(max(billionths, -Self.billionthsMax), Self.billionthsMax) }

  /// The value as an integer; nil if it has a fraction or is too large.
  var integer: Int64? {
    billionths != capped || billionths % 1_000_000_000 != 0
      ? nil : Int64(billionths / 1_000_000_000)
  }
}
