internal import KeelsonPrimitives

/// Iterates over the fields of a protobuf message, which may be a range of a larger buffer.
struct MessageFields {
  enum Content: Hashable {
    case number(UInt64)
    /// The range of a length-delimited field's content.
    case bytes(Range<Int>)
  }

  private var reader: ByteReader

  init(_ bytes: Bytes) { reader = ByteReader(bytes) }

  init(_ bytes: Bytes, in range: Range<Int>) { reader = ByteReader(bytes, in: range) }

  /// Returns the next varint or length-delimited field; nil at the end.
  mutating func next() throws(DecodingError) -> (field: UInt64, content: Content)? {
    while !reader.isAtEnd {
      let tag = try reader.readTag()
      switch tag.wireType {
      case 0: return (tag.field, .number(try reader.readVarint()))
      case 2: return (tag.field, .bytes(try reader.readLengthDelimited()))
      default: try reader.skipField(wireType: tag.wireType)
      }
    }
    return nil
  }
}
