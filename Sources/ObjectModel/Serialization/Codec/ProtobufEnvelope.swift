public import KeelsonAPIMachinery
public import KeelsonPrimitives

/// Writes the envelope of a protobuf response: a four-byte prefix and a `runtime.Unknown` message.
public enum ProtobufEnvelope {
  /// Appends the part of the envelope that precedes a message of `count` bytes.
  public static func append(_ kind: GroupVersionKind, count: Int, to output: inout Bytes) {
    appendHead(kind, to: &output)
    output.appendVarint(UInt64(count))
  }

  /// Appends the part of the envelope that precedes the message's length.
  static func appendHead(_ kind: GroupVersionKind, to output: inout Bytes) {
    output.append(contentsOf: StorageEnvelope.prefix)
    var identity: Bytes = []
    appendField(1, kind.apiVersion.utf8, to: &identity)
    appendField(2, kind.kind.utf8, to: &identity)
    appendField(1, identity, to: &output)
    output.append(2 << 3 | 2)
  }

  /// The end of the envelope: an empty `contentEncoding` and an empty `contentType`.
  package static let end: Bytes = [3 << 3 | 2, 0, 4 << 3 | 2, 0]

  public static func appendEnd(to output: inout Bytes) { output.append(contentsOf: end) }

  /// Appends a length-delimited field, even if it is empty.
  @inlinable
  public static func appendField(
    _ field: UInt8, _ content: some Collection<UInt8>, to output: inout Bytes
  ) {
    output.append(field << 3 | 2)
    output.appendVarint(UInt64(content.count))
    output.append(contentsOf: content)
  }
}
