internal import APIMachinery
internal import Synchronization

/// What tells requests apart, in the header of each answer and in the audit log.
enum RequestIdentifier {
  /// The header in which a client may choose it, and learns it.
  static let header = "audit-id"
  /// Bytes that a client may choose. Beyond: the request gets another one.
  private static let bytesMax = 256

  private static let process = UInt64.random(in: .min ... .max)
  private static let count = Atomic<UInt64>(0)

  /// That of a request.
  static func of(requested: String) -> String {
    requested.isEmpty || requested.utf8.count > bytesMax ? make() : requested
  }

  /// Another one for each call. Nobody has to be unable to guess it.
  static func make() -> String {
    let number = count.add(1, ordering: .relaxed).newValue
    // An odd factor: no two numbers become the same.
    return RequestStamp.uniqueIdentifier(process, number &* 0x9e37_79b9_7f4a_7c15)
  }
}
