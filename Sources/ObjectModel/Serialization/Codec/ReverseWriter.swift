internal import KeelsonPrimitives

/// Writes a protobuf message backwards, so that each nested message's length is known before its tag is written.
///
/// It uses raw memory to avoid an array's uniqueness check on each write.
@safe
struct ReverseWriter: ~Copyable {
  /// The buffer, in which the output occupies `start..<capacity`.
  private var memory: UnsafeMutablePointer<UInt8>
  private var capacity = 2048
  private var start = 2048

  init() { unsafe memory = .allocate(capacity: 2048) }

  deinit { unsafe memory.deallocate() }

  var count: Int { capacity - start }

  var bytes: Bytes { unsafe Bytes(UnsafeBufferPointer(start: memory + start, count: count)) }

  mutating func prepend(_ bytes: Bytes) {
    unsafe bytes.withUnsafeBufferPointer { unsafe prepend($0) }
  }

  mutating func prepend(_ text: ByteString) {
    text.withUTF8 { unsafe prepend($0) }
  }

  private mutating func prepend(_ bytes: UnsafeBufferPointer<UInt8>) {
    guard let source = bytes.baseAddress else { return }
    makeRoom(bytes.count)
    start -= bytes.count
    unsafe (memory + start).update(from: source, count: bytes.count)
  }

  @inline(__always)
  private mutating func makeRoom(_ count: Int) { if start < count { grow(by: count) } }

  @inline(never)
  private mutating func grow(by extra: Int) {
    let larger = max(2 * capacity, count + extra)
    let new = UnsafeMutablePointer<UInt8>.allocate(capacity: larger)
    unsafe (new + (larger - count)).update(from: memory + start, count: count)
    unsafe memory.deallocate()
    start += larger - capacity
    unsafe memory = new
    capacity = larger
  }

  @inline(__always)
  mutating func prependVarint(_ number: UInt64) {
    if number >= 0x80 { return prependLongVarint(number) }
    makeRoom(1)
    start -= 1
    unsafe memory[start] = UInt8(truncatingIfNeeded: number)
  }

  private mutating func prependLongVarint(_ number: UInt64) {
    let length = (70 - number.leadingZeroBitCount) / 7
    makeRoom(length)
    start -= length
    var index = start
    var rest = number
    while rest >= 0x80 {
      unsafe memory[index] = UInt8(truncatingIfNeeded: rest) | 0x80
      rest >>= 7
      index &+= 1
    }
    unsafe memory[index] = UInt8(truncatingIfNeeded: rest)
  }

  mutating func prependTag(_ field: UInt32, wireType: UInt64) {
    prependVarint(UInt64(field) << 3 | wireType)
  }

  mutating func prependVarintField(_ field: UInt32, _ number: UInt64) {
    prependVarint(number)
    prependTag(field, wireType: 0)
  }

  mutating func prependField(_ field: UInt32, _ content: Bytes) {
    let end = count
    prepend(content)
    close(field, since: end)
  }

  mutating func prependField(_ field: UInt32, _ content: ByteString) {
    let end = count
    prepend(content)
    close(field, since: end)
  }

  /// Prepends the tag and length for the bytes that were written since `count` was `end`.
  mutating func close(_ field: UInt32, since end: Int) {
    prependVarint(UInt64(count - end))
    prependTag(field, wireType: 2)
  }
}
