public import APIMachinery
public import Primitives

/// What stands around a message that is an answer: `runtime.Unknown` behind four bytes.
public enum ProtobufEnvelope {
  /// Appends what stands in front of a message.
  /// - Parameter count: the length of the message.
  public static func append(_ kind: GroupVersionKind, count: Int, to output: inout Bytes) {
    appendHead(kind, to: &output)
    output.appendVarint(UInt64(count))
  }

  /// Appends what stands in front of the length of a message.
  static func appendHead(_ kind: GroupVersionKind, to output: inout Bytes) {
    output.append(contentsOf: StorageEnvelope.prefix)
    var identity: Bytes = []
    appendField(1, kind.apiVersion.utf8, to: &identity)
    appendField(2, kind.kind.utf8, to: &identity)
    appendField(1, identity, to: &output)
    output.append(2 << 3 | 2)
  }

  /// What stands behind a message: no compression, and no other form than protobuf.
  static let end: Bytes = [3 << 3 | 2, 0, 4 << 3 | 2, 0]

  /// Appends what stands behind a message.
  public static func appendEnd(to output: inout Bytes) { output.append(contentsOf: end) }

  /// How many bytes stand around a message.
  static func count(around count: Int, _ kind: GroupVersionKind) -> Int {
    var output: Bytes = []
    append(kind, count: count, to: &output)
    return output.count + 4
  }

  /// Appends a field with a length, also if it is empty.
  @inlinable
  public static func appendField(
    _ field: UInt8, _ content: some Collection<UInt8>, to output: inout Bytes
  ) {
    output.append(field << 3 | 2)
    output.appendVarint(UInt64(content.count))
    output.append(contentsOf: content)
  }
}
