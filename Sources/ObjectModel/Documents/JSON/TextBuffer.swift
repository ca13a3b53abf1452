internal import Glibc
public import KeelsonPrimitives

/// A growable output buffer. Unlike an array, it needs no uniqueness check on each append.
@safe
public struct TextBuffer: ~Copyable {
  @usableFromInline var memory: UnsafeMutablePointer<UInt8>
  @usableFromInline var capacity: Int
  @inlinable public var count: Int { length }
  @usableFromInline var length = 0

  public init(capacity: Int = 512) {
    self.capacity = max(capacity, 64)
    unsafe memory = .allocate(capacity: self.capacity)
  }

  deinit { unsafe memory.deallocate() }

  public var bytes: Bytes { unsafe Bytes(UnsafeBufferPointer(start: memory, count: count)) }

  /// Calls `body` with the contents, without copying them.
  @inlinable
  public func withSpan(_ body: (Span<UInt8>) -> Void) {
    unsafe body(UnsafeBufferPointer(start: memory, count: count).span)
  }

  public func append(to output: inout Bytes) {
    // Reserve some slack, so that appending the end of a list does not reallocate the array.
    let needed = output.count + count + 64
    if output.capacity < needed { output.reserveCapacity(max(needed, 2 * output.count)) }
    unsafe output.append(contentsOf: UnsafeBufferPointer(start: memory, count: count))
  }

  /// The last byte, or 0 if the buffer is empty.
  @inlinable public var last: UInt8 { count == 0 ? 0 : unsafe memory[count - 1] }

  @inlinable
  public mutating func replaceLast(with byte: UInt8) {
    invariant(count > 0, "nothing has been written that could be replaced")
    unsafe memory[count - 1] = byte
  }

  @inlinable
  public mutating func truncate(to count: Int) {
    invariant((0...self.count).contains(count), "there are \(self.count) bytes, not \(count)")
    length = count
  }

  /// Returns whether the contents from offset `start` to the end equal `text`.
  public func holds(_ text: StaticString, since start: Int) -> Bool {
    let length = text.utf8CodeUnitCount
    guard count - start == length else { return false }
    return unsafe memcmp(memory + start, text.utf8Start, length) == 0
  }

  // MARK: Appending

  @inlinable @inline(__always)
  mutating func reserve(_ room: Int) {
    if capacity &- count < room { grow(by: room) }
  }

  @inlinable @inline(__always)
  public mutating func append(_ byte: UInt8) {
    if count == capacity { grow(by: 1) }
    unsafe memory[count] = byte
    length &+= 1
  }

  @inlinable
  public mutating func append(_ bytes: Span<UInt8>) {
    if capacity - count < bytes.count { grow(by: bytes.count) }
    unsafe bytes.withUnsafeBufferPointer { source in
      guard let start = source.baseAddress else { return }
      unsafe (memory + count).update(from: start, count: source.count)
    }
    length += bytes.count
  }

  @inlinable public mutating func append(_ bytes: Bytes) { append(bytes.span) }

  /// Appends a copy of a range of the buffer itself.
  public mutating func append(again part: Range<Int>) {
    invariant(part.upperBound <= count, "there are \(count) bytes, and not those at \(part)")
    if capacity - count < part.count { grow(by: part.count) }
    unsafe (memory + count).update(from: memory + part.lowerBound, count: part.count)
    length += part.count
  }

  @inlinable
  public mutating func append(_ text: StaticString) {
    unsafe append(
      UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount).span)
  }

  /// Appends the first `kept` bytes of a little-endian word.
  @inlinable @inline(__always)
  mutating func append(_ word: UInt64, keeping kept: Int) {
    if capacity - count < 8 { grow(by: 8) }
    unsafe UnsafeMutableRawPointer(memory + count)
      .storeBytes(of: word.littleEndian, as: UInt64.self)
    length &+= kept
  }

  /// Appends the first `kept` bytes of a vector.
  @inlinable @inline(__always)
  public mutating func append(_ bytes: SIMD32<UInt8>, keeping kept: Int) {
    if capacity - count < 32 { grow(by: 32) }
    unsafe UnsafeMutableRawPointer(memory + count).storeBytes(of: bytes, as: SIMD32<UInt8>.self)
    length &+= kept
  }

  /// Lets `body` write up to `room` bytes at the end of the buffer. `body` returns the number of bytes written.
  @inlinable @inline(__always)
  mutating func withRoom(for room: Int, _ body: (UnsafeMutablePointer<UInt8>) -> Int) {
    reserve(room)
    length = unsafe count &+ body(memory + count)
  }

  @inlinable @inline(__always)
  public mutating func append(_ first: UInt8, _ second: UInt8) {
    reserve(2)
    unsafe memory[count] = first
    unsafe memory[count &+ 1] = second
    length &+= 2
  }

  /// Replaces the trailing comma of an array or object, if any, with the closing bracket, and appends a new trailing
  /// comma.
  @inlinable @inline(__always)
  public mutating func close(_ bracket: UInt8) {
    reserve(2)
    if last == UInt8(ascii: ",") { length &-= 1 }
    unsafe memory[count] = bracket
    unsafe memory[count &+ 1] = UInt8(ascii: ",")
    length &+= 2
  }

  /// Appends an integer in decimal.
  public mutating func append(number: Int64) {
    if number >= 0, number < 100_000_000 {
      // Pack the digits into one little-endian word, with the most significant digit first.
      var (rest, digits, digitCount) = (UInt32(truncatingIfNeeded: number), 0 as UInt64, 0)
      repeat {
        digits = digits << 8 | UInt64(rest % 10 + 0x30)
        rest /= 10
        digitCount += 1
      } while rest > 0
      return append(digits, keeping: digitCount)
    }
    if number < 0 { append(UInt8(ascii: "-")) }
    var rest = number.magnitude
    var digitCount = 1
    var bound: UInt64 = 10
    while digitCount < 20, rest >= bound {
      digitCount += 1
      bound &*= 10
    }
    if capacity - count < digitCount { grow(by: digitCount) }
    length += digitCount
    var index = count
    repeat {
      index -= 1
      unsafe memory[index] = UInt8(truncatingIfNeeded: rest % 10) + 0x30
      rest /= 10
    } while rest > 0
  }

  @usableFromInline @inline(never)
  mutating func grow(by extra: Int) {
    let larger = max(2 * capacity, count + extra)
    let new = UnsafeMutablePointer<UInt8>.allocate(capacity: larger)
    unsafe new.update(from: memory, count: count)
    unsafe memory.deallocate()
    unsafe memory = new
    capacity = larger
  }
}

extension Span<UInt8> {
  public func copy(_ range: Range<Int>) -> Bytes {
    unsafe extracting(range).withUnsafeBufferPointer { unsafe Bytes($0) }
  }

  /// Loads 16 bytes without a bounds check.
  @inlinable @unsafe @inline(__always)
  func block(at index: Int) -> SIMD16<Int8> {
    unsafe bytes.unsafeLoadUnaligned(fromUncheckedByteOffset: index, as: SIMD16<Int8>.self)
  }

  /// Loads 8 bytes as a little-endian word.
  @inlinable @inline(__always)
  public func word(at index: Int) -> UInt64 {
    UInt64(littleEndian: unsafe bytes.unsafeLoadUnaligned(fromByteOffset: index, as: UInt64.self))
  }
}
