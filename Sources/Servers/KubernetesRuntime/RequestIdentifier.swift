internal import KeelsonAPIMachinery
package import KeelsonPrimitives
internal import Synchronization

/// The audit ID, which identifies a request in its response header and in the audit log.
package enum RequestIdentifier {
  /// The header in which a client may choose the ID, and in which the response returns it.
  package static let header = "audit-id"
  /// The maximum length of a client-supplied audit ID. A longer one is replaced.
  private static let bytesMax = 256

  private static let process = UInt64.random(in: .min ... .max)
  private static let count = Atomic<UInt64>(0)

  /// Returns the ID that the client requested if it is usable, and otherwise a new one.
  package static func of(requested: ByteString) -> ByteString {
    requested.isEmpty || requested.utf8.count > bytesMax ? make() : requested
  }

  /// Returns a unique ID. It need not be unpredictable.
  package static func make() -> ByteString {
    let number = count.add(1, ordering: .relaxed).newValue
    // Multiplication by an odd number is a bijection, so IDs stay distinct.
    return RequestStamp.uniqueIdentifier(process, number &* 0x9e37_79b9_7f4a_7c15)
  }
}
