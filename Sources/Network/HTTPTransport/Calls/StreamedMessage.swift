public import KeelsonPrimitives

/// A message that is encoded incrementally as the connection drains, so that a large response needs no buffer of its
/// own.
///
/// It may be created on any thread, and is then read on the event loop of one call. It is released after its last byte,
/// or when the call ends.
public protocol StreamedMessage: AnyObject, Sendable {
  /// The total size in bytes. Must not change.
  var count: Int { get }

  /// Writes the message's next bytes, until `writer` is full. It must not block.
  func read(into writer: inout MessageWriter)
}

extension StreamedMessage {
  /// Encodes the entire message into one buffer.
  package func whole() -> Bytes { Bytes.message(count: count) { read(into: &$0) } }
}
