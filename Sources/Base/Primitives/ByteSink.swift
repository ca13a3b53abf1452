/// The destination of an encoder: a growable buffer, or preallocated memory for a message of known length.
public protocol ByteSink {
  mutating func append(_ byte: UInt8)
  mutating func append(_ bytes: UnsafeRawBufferPointer)
}

extension ByteSink {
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

  /// Appends a protobuf varint field. As in proto3, zero is omitted.
  @inlinable
  public mutating func appendVarintField(_ field: UInt64, _ number: Int64) {
    appendVarintField(field, UInt64(bitPattern: number))
  }

  /// Appends a protobuf varint field. As in proto3, zero is omitted.
  @inlinable
  public mutating func appendVarintField(_ field: UInt64, _ number: UInt64) {
    if number == 0 { return }
    appendVarint(field << 3)
    appendVarint(number)
  }

  /// Appends a protobuf boolean field. As in proto3, `false` is omitted.
  @inlinable
  public mutating func appendBoolField(_ field: UInt64, _ flag: Bool) {
    if flag { appendVarintField(field, UInt64(1)) }
  }

  /// Appends a length-delimited protobuf field. As in proto3, an empty one is omitted.
  @inlinable
  public mutating func appendBytesField(_ field: UInt64, _ content: Bytes) {
    if content.isEmpty { return }
    appendLengthDelimited(field, length: content.count)
    unsafe content.withUnsafeBytes { unsafe append($0) }
  }

  /// Appends the tag and length of a length-delimited protobuf field. The caller appends its `length` bytes.
  @inlinable
  public mutating func appendLengthDelimited(_ field: UInt64, length: Int) {
    appendVarint(field << 3 | 2)
    appendVarint(UInt64(length))
  }
}

/// Writes a message of known length into preallocated memory, so that appends never reallocate.
@safe
public struct MessageWriter: ByteSink {
  @usableFromInline let memory: UnsafeMutableRawBufferPointer
  @usableFromInline var position = 0

  /// Writes into `memory`, from its beginning; the memory must outlive the writer.
  @inlinable
  public init(_ memory: UnsafeMutableRawBufferPointer) { unsafe self.memory = unsafe memory }

  @inlinable
  public var remaining: Int { unsafe memory.count &- position }

  @inlinable
  public mutating func append(_ byte: UInt8) {
    unsafe precondition(position < memory.count, "a message is longer than was said")
    unsafe memory[position] = byte
    position &+= 1
  }

  @inlinable
  public mutating func append(_ bytes: UnsafeRawBufferPointer) {
    unsafe precondition(bytes.count <= memory.count - position, "a message is longer than was said")
    unsafe UnsafeMutableRawBufferPointer(rebasing: memory[position...]).copyMemory(from: bytes)
    position &+= bytes.count
  }
}

extension Bytes {
  /// Creates a message of exactly `count` bytes, which `body` writes. Cost: one allocation.
  @inlinable
  public static func message(count: Int, _ body: (inout MessageWriter) -> Void) -> Bytes {
    unsafe Bytes(unsafeUninitializedCapacity: count) { memory, initializedCount in
      var writer = unsafe MessageWriter(
        UnsafeMutableRawBufferPointer(start: memory.baseAddress, count: count))
      body(&writer)
      precondition(writer.position == count, "a message is shorter than was said")
      initializedCount = count
    }
  }
}
