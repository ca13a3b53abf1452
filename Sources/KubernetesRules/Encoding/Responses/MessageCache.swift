internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Maps the nested protobuf messages of a list to the ranges of their JSON in the output.
///
/// Objects of one kind, and especially of one workload, share many messages, whose JSON is then copied instead of
/// transcoded.
struct MessageCache {
  /// Whether the cache is enabled. It does not pay off for a single object.
  let isUsed: Bool

  private struct Part {
    /// The index of the message's type, or -1 for a field set.
    var type = Int.min
    var source = 0..<0
    var text = 0..<0
  }

  /// The cache entries, direct-mapped by type and length. A new entry replaces the previous one in its slot.
  private var parts: [Part]

  private static let count = 256

  init(isUsed: Bool) {
    self.isUsed = isUsed
    parts = isUsed ? Array(repeating: Part(), count: Self.count) : []
  }

  private static func slot(_ type: Int, _ length: Int) -> Int {
    (type &* 37 &+ length) & (count - 1)
  }

  /// Returns the output range of an identical earlier message, or nil on a cache miss.
  @inline(__always)
  func text(of source: Range<Int>, as type: Int, _ bytes: Span<UInt8>) -> Range<Int>? {
    let part = parts[Self.slot(type, source.count)]
    guard part.type == type, part.source.count == source.count else { return nil }
    var offset = 0
    while offset + 8 <= source.count {
      let word = bytes.word(at: source.lowerBound + offset)
      if word != bytes.word(at: part.source.lowerBound + offset) { return nil }
      offset += 8
    }
    while offset < source.count {
      let byte = bytes[source.lowerBound + offset]
      if byte != bytes[part.source.lowerBound + offset] { return nil }
      offset += 1
    }
    return part.text
  }

  /// Caches a message by its range in the input and the range of its JSON in the output.
  mutating func note(_ source: Range<Int>, as type: Int, writtenAs text: Range<Int>) {
    parts[Self.slot(type, source.count)] = Part(type: type, source: source, text: text)
  }
}
