/// The random ID of one history of a store.
///
/// A bootstrap, a restore and `--force-new-cluster` each start a new timeline. The cluster ID cannot serve for this: it
/// is derived from URLs, so an emptied cluster gets the same one again.
public struct TimelineID: RawRepresentable, Hashable, Sendable, LosslessStringConvertible {
  public var rawValue: UInt64

  public init(rawValue: UInt64) { self.rawValue = rawValue }

  /// Parses sixteen lower-case hexadecimal digits.
  public init?(_ text: String) {
    guard let number = UInt64(text, radix: 16) else { return nil }
    rawValue = number
    guard description == text else { return nil }
  }

  /// Sixteen lower-case hexadecimal digits.
  public var description: String {
    let digits = String(rawValue, radix: 16)
    return String(repeating: "0", count: 16 - digits.utf8.count) + digits
  }
}
