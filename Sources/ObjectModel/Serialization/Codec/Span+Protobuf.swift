public import KeelsonPrimitives

/// An error in transcoding stored protobuf directly to a response.
public enum TranscodingError: Error, Hashable {
  case damaged
  /// The message needs the slow path, which decodes it into a value first.
  case unsupported
}

/// Reads the protobuf wire format in place.
extension Span<UInt8> {
  /// Reads one field, and returns its tag and the range of its payload.
  /// - Parameter end: must not exceed `count`, which is not checked.
  @inlinable @inline(__always)
  public func field(
    _ position: inout Int, until end: Int
  ) throws(TranscodingError) -> (tag: UInt64, content: Range<Int>) {
    // Fast path: a one-byte tag, followed by a one-byte varint or length.
    if position &+ 1 < end {
      let (first, second) = unsafe (self[unchecked: position], self[unchecked: position &+ 1])
      // Subtracting 8 excludes the invalid field number 0.
      if (first &- 8) | first | second < 0x80, first & 5 == 0 {
        let hasLength = first & 2 != 0
        let start = position &+ (hasLength ? 2 : 1)
        let next = position &+ 2 &+ (hasLength ? Int(second) : 0)
        guard next <= end else { throw .damaged }
        position = next
        return unsafe (UInt64(first), Range(uncheckedBounds: (start, next)))
      }
    }
    return try longField(&position, until: end)
  }

  /// Visits the fields of a message, with the range of each whole field and of its payload. Returns
  /// false if the message is damaged, or as soon as `body` does.
  @inlinable
  package func forEachField(
    in range: Range<Int>, _ body: (_ tag: UInt64, _ whole: Range<Int>, Range<Int>) -> Bool
  ) -> Bool {
    var position = range.lowerBound
    while position < range.upperBound {
      let start = position
      guard let field = try? self.field(&position, until: range.upperBound),
        body(field.tag, start..<position, field.content)
      else { return false }
    }
    return true
  }

  /// Returns the payload of a field's last occurrence in a range; nil if it is absent or a varint.
  package func payload(
    _ number: UInt32, in range: Range<Int>
  ) throws(TranscodingError) -> Range<Int>? {
    var (position, found) = (range.lowerBound, Range<Int>?.none)
    while position < range.upperBound {
      let (tag, content) = try field(&position, until: range.upperBound)
      if tag | 2 == UInt64(number) << 3 | 2 { found = tag & 7 == 2 ? content : nil }
    }
    return found
  }

  /// Skips consecutive fields that have this number.
  public func skipFields(
    numbered number: UInt64, _ position: inout Int, until end: Int
  ) throws(TranscodingError) {
    while position < end {
      var next = position
      guard try field(&next, until: end).tag >> 3 == number else { return }
      position = next
    }
  }

  @usableFromInline @inline(never)
  func longField(
    _ position: inout Int, until end: Int
  ) throws(TranscodingError) -> (tag: UInt64, content: Range<Int>) {
    let tag = try varint(&position, until: end)
    guard tag >= 1 << 3, tag < 1 << 32 else { throw .damaged }
    var start = position
    switch tag & 7 {
    case 0: _ = try varint(&position, until: end)
    case 1: position += 8
    case 2:
      let length = try varint(&position, until: end)
      guard length <= UInt64(end - position) else { throw .damaged }
      start = position
      position += Int(length)
    case 5: position += 4
    default: throw .damaged
    }
    guard position <= end else { throw .damaged }
    return (tag, start..<position)
  }

  /// Reads a base-128 varint.
  @inlinable @inline(__always)
  public func varint(_ position: inout Int, until end: Int) throws(TranscodingError) -> UInt64 {
    guard position < end else { throw .damaged }
    let byte = self[position]
    if byte < 0x80 {
      position &+= 1
      return UInt64(byte)
    }
    if position &+ 1 < end, self[position &+ 1] < 0x80 {
      position &+= 2
      return UInt64(byte & 0x7f) | UInt64(self[position &- 1]) << 7
    }
    return try longVarint(&position, until: end)
  }

  @usableFromInline @inline(never)
  func longVarint(_ position: inout Int, until end: Int) throws(TranscodingError) -> UInt64 {
    var number: UInt64 = 0
    var shift: UInt64 = 0
    while shift < 64, position < end {
      let byte = self[position]
      position += 1
      number |= UInt64(byte & 0x7f) << shift
      if byte < 0x80 { return number }
      shift += 7
    }
    throw .damaged
  }
}

extension Bytes {
  @inlinable
  package func forEachField(
    in range: Range<Int>, _ body: (_ tag: UInt64, _ whole: Range<Int>, Range<Int>) -> Bool
  ) -> Bool {
    span.forEachField(in: range, body)
  }

  /// Calls `body` with the number and the payload of each length-delimited field of a message.
  @inline(__always)
  func forEachPayload(
    in range: Range<Int>, _ body: (UInt64, Range<Int>) throws(DecodingError) -> Void
  ) throws(DecodingError) {
    var reader = ByteReader(self, in: range)
    while !reader.isAtEnd {
      let (number, wireType) = try reader.readTag()
      if wireType == 2 {
        try body(number, try reader.readLengthDelimited())
      } else {
        try reader.skipField(wireType: wireType)
      }
    }
  }

  /// Appends a base-128 varint.
  @inlinable
  public mutating func appendVarint(_ number: UInt64) {
    var rest = number
    while rest >= 0x80 {
      append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    append(UInt8(truncatingIfNeeded: rest))
  }
}
