internal import Documents
internal import Primitives

/// The messages that have been written of a list of objects, with where their texts lie.
///
/// Objects of one kind are much alike, those of one workload most of all: what comes again is copied, and neither read nor
/// written anew.
struct MessageCache {
  /// Whether parts are kept: for one object that is not worth it.
  let isUsed: Bool

  private struct Part {
    /// The place of the message's type; a number of its own for what is none.
    var type = Int.min
    var source = 0..<0
    var text = 0..<0
  }

  /// Each type and length has a place, which it shares with others: the newest is kept.
  private var parts: [Part]

  private static let count = 256

  init(isUsed: Bool) {
    self.isUsed = isUsed
    parts = isUsed ? Array(repeating: Part(), count: Self.count) : []
  }

  private static func slot(_ type: Int, _ length: Int) -> Int {
    (type &* 37 &+ length) & (count - 1)
  }

  /// Where the text of a message lies; nil if it has not been written, or not of late.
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

  /// Keeps where a message lies, and where its text does.
  mutating func note(_ source: Range<Int>, as type: Int, writtenAs text: Range<Int>) {
    parts[Self.slot(type, source.count)] = Part(type: type, source: source, text: text)
  }
}
