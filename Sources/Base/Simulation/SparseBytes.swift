/// The contents of a simulated file. The zeros after the last write take no memory, so a
/// preallocated segment of the log costs only what is written to it.
struct SparseBytes {
  private var written: [UInt8] = []
  private(set) var count = 0

  var bytes: [UInt8] { written + repeatElement(0, count: count - written.count) }

  mutating func resize(to size: Int) {
    written.removeLast(max(written.count - size, 0))
    count = size
  }

  mutating func write(_ bytes: [UInt8], at offset: Int) {
    let end = offset + bytes.count
    store(upTo: end)
    written.replaceSubrange(offset..<end, with: bytes)
    count = max(count, end)
  }

  /// Does nothing after the end.
  mutating func flip(bit: Int, at offset: Int) {
    guard offset < count else { return }
    store(upTo: offset + 1)
    written[offset] ^= 1 << UInt8(bit)
  }

  /// Copies a range of the contents to the start of a buffer.
  func copy(_ range: Range<Int>, to buffer: UnsafeMutableRawBufferPointer) {
    let stored = range.clamped(to: written.indices)
    unsafe written.withUnsafeBytes { written in
      unsafe buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: written[stored]))
    }
    unsafe buffer[stored.count..<range.count].initializeMemory(as: UInt8.self, repeating: 0)
  }

  private mutating func store(upTo end: Int) {
    written.append(contentsOf: repeatElement(0, count: max(end - written.count, 0)))
  }
}
