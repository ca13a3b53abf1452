internal import Primitives
internal import Serialization

/// A stored object as a protobuf answer: its own bytes, with the revision put into its metadata.
struct VersionedMessage {
  private let bytes: Bytes
  private let parts: VersionedMessageLayout

  /// - Parameter content: where the object's message lies in `bytes`.
  init(_ bytes: Bytes, _ content: Range<Int>, revision: Revision) throws(TranscodingError) {
    self.bytes = bytes
    parts = try VersionedMessageLayout(bytes.span, content, revision: revision)
  }

  /// The length of the message.
  var count: Int { parts.count }

  /// The length of its metadata, with their tag.
  var metadataFieldCount: Int { parts.metadataFieldCount }

  /// Appends the message.
  func append(to output: inout Bytes) { parts.append(bytes.span, to: &output) }

  /// Appends the metadata alone, as a field.
  func appendMetadataField(to output: inout Bytes) {
    parts.appendMetadataField(bytes.span, to: &output)
  }
}

/// Where the parts of a stored message lie that is answered with its revision.
struct VersionedMessageLayout {
  private let content: Range<Int>
  /// The object's metadata, with its tag and length; empty, at the beginning, if it has none.
  private var metadata = 0..<0
  /// What stands in the metadata in front of the revision, and behind it.
  private var before = 0..<0
  private var behind = 0..<0
  private let revision: Revision
  private let digitCount: Int
  /// The length of the new metadata.
  private var metadataCount = 0

  /// `resourceVersion` in ObjectMeta.
  private static let field: UInt64 = 6

  /// - Parameter content: where the object's message lies in `bytes`.
  init(_ bytes: Span<UInt8>, _ content: Range<Int>, revision: Revision) throws(TranscodingError) {
    self.content = content
    self.revision = revision
    var digitCount = 1
    var rest = revision.rawValue
    while rest >= 10 {
      digitCount += 1
      rest /= 10
    }
    self.digitCount = digitCount
    metadata = content.lowerBound..<content.lowerBound
    (before, behind) = (metadata, metadata)
    // The revision is a text, behind its tag and its length.
    defer { metadataCount = before.count + behind.count + 2 + digitCount }
    var position = content.lowerBound
    let first = try bytes.field(&position, until: content.upperBound)
    // Every kind has its metadata first.
    guard first.tag == 1 << 3 | 2 else { return }
    let inner = first.content
    metadata = content.lowerBound..<position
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

  var count: Int { content.count - metadata.count + metadataFieldCount }

  var metadataFieldCount: Int {
    1 + ByteWriter.varintLength(UInt64(metadataCount)) + metadataCount
  }

  func append(_ bytes: Span<UInt8>, to output: inout Bytes) {
    appendMetadataField(bytes, to: &output)
    output.append(bytes, in: metadata.upperBound..<content.upperBound)
  }

  func appendMetadataField(_ bytes: Span<UInt8>, to output: inout Bytes) {
    output.append(1 << 3 | 2)
    output.appendVarint(UInt64(metadataCount))
    output.append(bytes, in: before)
    // Two bytes, and at most nineteen digits.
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
  }
}

extension Bytes {
  /// Appends a part of other bytes.
  fileprivate mutating func append(_ bytes: Span<UInt8>, in range: Range<Int>) {
    unsafe bytes.extracting(range).withUnsafeBufferPointer { unsafe append(contentsOf: $0) }
  }
}
