internal import APIMachinery
internal import APITypes
internal import Documents
internal import Primitives

extension FieldRule {
  static let portProtocol = alwaysOneOf(["SCTP", "TCP", "UDP"])
}

extension Value {
  /// The value of a Quantity in billionths, capped at the largest one. Anything else counts as zero.
  var quantityValue: Int128 { Quantity(saturating: string ?? "")?.billionths ?? 0 }

  func annotation(named name: ByteString) -> Value? { metadata.annotations.object[name] }
}
