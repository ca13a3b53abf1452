public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives

/// The envelope in which kube-apiserver stores a protobuf object: a four-byte prefix and a `runtime.Unknown` message.
public struct StorageEnvelope {
  /// The magic number `k8s\0`.
  public static let prefix: Bytes = [0x6b, 0x38, 0x73, 0x00]

  public var kind: GroupVersionKind
  /// The range of the object's message.
  public var content: Range<Int>
  /// The compression; empty if there is none.
  public var encoding: ByteString
  /// The media type of the object; empty for protobuf.
  public var contentType: ByteString

  /// Parses the envelope. The bytes must start with `prefix`.
  public init(_ bytes: Bytes) throws(CodecError) {
    kind = GroupVersionKind(apiVersion: "", kind: "")
    content = bytes.count..<bytes.count
    encoding = ""
    contentType = ""
    do throws(DecodingError) {
      let fields = Self.prefix.count..<bytes.count
      try bytes.forEachPayload(in: fields) { number, range throws(DecodingError) in
        switch number {
        case 1: kind = try Self.kind(bytes, range)
        case 2: content = range
        case 3: encoding = ByteString(decoding: bytes[range])
        case 4: contentType = ByteString(decoding: bytes[range])
        default: break
        }
      }
    } catch {
      throw CodecError("the envelope of the Kubernetes protobuf is damaged")
    }
  }

  private static func kind(
    _ bytes: Bytes, _ range: Range<Int>
  ) throws(DecodingError) -> GroupVersionKind {
    var kind = GroupVersionKind(apiVersion: "", kind: "")
    try bytes.forEachPayload(in: range) { number, text in
      if number == 1 { kind.apiVersion = ByteString(decoding: bytes[text]) }
      if number == 2 { kind.kind = ByteString(decoding: bytes[text]) }
    }
    return kind
  }

  /// Completes the envelope around the message that `writer` has just written.
  static func wrap(_ writer: inout ReverseWriter, messageEnd: Int, kind: GroupVersionKind) {
    writer.close(2, since: messageEnd)
    let end = writer.count
    writer.prependField(2, kind.kind)
    writer.prependField(1, kind.apiVersion)
    writer.close(1, since: end)
    writer.prepend(prefix)
  }
}
