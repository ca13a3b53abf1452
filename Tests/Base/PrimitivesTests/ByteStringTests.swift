import KeelsonPrimitives
import Testing

@Suite("Byte strings")
struct ByteStringTests {
  /// Parts that `String` would join into one character, or treat as equal.
  private static let parts: [ByteString] = [
    "e", "\u{301}", "\u{323}", "\u{e9}", "/", "\r", "\n", "\0", "K", "\u{212a}",
    "longer than a small string",
  ]

  @Test("behave like arrays of their bytes")
  func model() {
    let pairs = Self.parts.flatMap { first in Self.parts.map { first + $0 } }
    for text in [""] + pairs + pairs.map({ $0 + "/" + $0 }) {
      for other in Self.parts + pairs.prefix(22) {
        let (bytes, part) = (Bytes(text.utf8), Bytes(other.utf8))
        let found = [
          text == other, text[...] == other, Set([text, other]).count == 1, text < other,
          text.hasPrefix(other), text[...].hasSuffix(other), text.contains(other),
        ]
        let wanted = [
          bytes == part, bytes == part, bytes == part, bytes.lexicographicallyPrecedes(part),
          bytes.starts(with: part), bytes.reversed().starts(with: part.reversed()),
          bytes.contains(part),
        ]
        #expect(found == wanted, "\(bytes) \(part)")
        let slices = text.split(separator: other, omittingEmptySubsequences: false)
        #expect(slices.joined(separator: other) == text)
        #expect(!slices.contains { $0.contains(other) })
      }
    }
  }

  @Test("split like other collections", arguments: ["", "/", "//a//b/", "a/\u{301}/c"], 0...3)
  func split(text: String, maxSplits: Int) {
    for omits in [false, true] {
      let found = ByteString(text).split(
        separator: "/", maxSplits: maxSplits, omittingEmptySubsequences: omits)
      let wanted = text.utf8.split(
        separator: 0x2f, maxSplits: maxSplits, omittingEmptySubsequences: omits)
      #expect(found.map { Bytes($0.utf8) } == wanted.map(Bytes.init))
    }
  }
}
