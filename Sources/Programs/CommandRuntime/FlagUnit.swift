internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The unit of a flag that etcd, kube-apiserver or openssl define as a plain number.
///
/// A plain number counts this unit. Any other value is a duration or a size, as in all other flags.
package enum FlagUnit: String, CaseIterable, Sendable {
  case milliseconds, seconds, days, years
  case mebibytes = "MiB"

  /// Returns a value in this unit, or nil if it is malformed or leaves a remainder.
  package func count(parsing text: String) -> Int64? {
    if let number = Int64(text) { return number }

    let amount =
      self == .mebibytes
      ? Quantity.bytes(parsing: ByteString(text))
      : GoDuration.nanoseconds(withDays: ByteString(text))
    // The parser of sizes takes 1e6 and 2097152.0 for bytes, but they have no unit.
    guard let amount, text.last?.isLetter == true, amount.isMultiple(of: scale) else { return nil }
    return amount / scale
  }

  /// The part of an error that says what a valid value is.
  package var expectation: String {
    "a whole number of \(rawValue) is expected, such as \(examples)"
  }

  /// The unit in nanoseconds or in bytes.
  private var scale: Int64 {
    switch self {
    case .milliseconds: 1_000_000
    case .seconds: 1_000_000_000
    case .days: 86_400 * 1_000_000_000
    case .years: 365 * 86_400 * 1_000_000_000
    case .mebibytes: 1 << 20
    }
  }

  private var examples: String {
    switch self {
    case .milliseconds: "500, 500ms or 2s"
    case .seconds: "90, 90s or 5m"
    case .days: "30, 30d or 48h"
    case .years: "2 or 730d"
    case .mebibytes: "100, 100Mi or 1Gi"
    }
  }
}
