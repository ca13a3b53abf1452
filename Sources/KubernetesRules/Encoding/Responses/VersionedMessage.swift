internal import KeelsonPrimitives
internal import KeelsonSerialization

/// The byte ranges of a stored protobuf message, for writing it with `resourceVersion` spliced into its metadata.
struct VersionedMessage {
  /// The fields behind the metadata. It is empty if only the metadata is written.
  private var others: Range<Int>
  /// The parts of the metadata before and after `resourceVersion`.
  private var before = 0..<0
  private var behind = 0..<0
  private let revision: Revision
  private let digitCount: Int
  /// The size of the new metadata's payload.
  private var metadataCount = 0

  /// The field number of `resourceVersion` in `ObjectMeta`.
  private static let field: UInt64 = 6

  /// Locates the metadata in the object's message, which is at the range `content` of `bytes`.
  /// - Parameter isWhole: whether the fields behind the metadata are written too.
  init(_ bytes: Span<UInt8>, _ content: Range<Int>, revision: Revision, isWhole: Bool)
    throws(TranscodingError)
  {
    others = isWhole ? content : 0..<0
    self.revision = revision
    var digitCount = 1
    var rest = revision.rawValue
    while rest >= 10 {
      digitCount += 1
      rest /= 10
    }
    self.digitCount = digitCount
    // `resourceVersion` takes a tag byte, a length byte and its digits.
    defer { metadataCount = before.count + behind.count + 2 + digitCount }
    var position = content.lowerBound
    let first = try bytes.field(&position, until: content.upperBound)
    // In every kind, the metadata is field 1.
    guard first.tag == 1 << 3 | 2 else { return }
    let inner = first.content
    if isWhole { others = position..<content.upperBound }
    (before, behind) = (inner, inner.upperBound..<inner.upperBound)
    position = inner.lowerBound
    while position < inner.upperBound {
      let start = position
      let number = try bytes.field(&position, until: inner.upperBound).tag >> 3
      if number < Self.field { continue }
      before = inner.lowerBound..<start
      behind = (number == Self.field ? position : start)..<inner.upperBound
      break
    }
  }

  var count: Int {
    1 + ByteWriter.varintLength(UInt64(metadataCount)) + metadataCount + others.count
  }

  /// The encoded size as an item of a list.
  var itemCount: Int { 1 + ByteWriter.varintLength(UInt64(count)) + count }

  func appendItem(_ bytes: Span<UInt8>, to output: inout Bytes) {
    output.append(2 << 3 | 2)
    output.appendVarint(UInt64(count))
    append(bytes, to: &output)
  }

  func append(_ bytes: Span<UInt8>, to output: inout Bytes) {
    output.append(1 << 3 | 2)
    output.appendVarint(UInt64(metadataCount))
    output.append(bytes, in: before)
    // The tag, the length, and at most 19 digits.
    var text = InlineArray<21, UInt8>(repeating: 0)
    var offset = text.count
    var rest = revision.rawValue
    repeat {
      offset -= 1
      text[offset] = UInt8(truncatingIfNeeded: rest % 10) + 0x30
      rest /= 10
    } while rest > 0
    text[offset - 1] = UInt8(digitCount)
    text[offset - 2] = UInt8(Self.field << 3 | 2)
    output.append(text.span, in: offset - 2..<text.count)
    output.append(bytes, in: behind)
    output.append(bytes, in: others)
  }
}

extension Bytes {
  fileprivate mutating func append(_ bytes: Span<UInt8>, in range: Range<Int>) {
    unsafe bytes.extracting(range).withUnsafeBufferPointer { unsafe append(contentsOf: $0) }
  }
}
