import KeelsonPrimitives
import Testing

@testable import KeelsonDocuments

@Suite("File encodings")
struct UnicodeTests {
  private static let text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ä🦢}\n"

  private static func utf16(_ text: ByteString, isLittle: Bool) -> Bytes {
    var bytes: Bytes = []
    for unit in String("\u{feff}\(text)").utf16 {
      let pair = [UInt8(unit >> 8), UInt8(unit & 255)]
      bytes += isLittle ? pair.reversed() : pair
    }
    return bytes
  }

  /// Returns bytes in small chunks.
  private final class SlowSource: DocumentSource {
    private var bytes: ArraySlice<UInt8>
    private let step: Int

    init(_ bytes: Bytes, step: Int) {
      self.bytes = bytes[...]
      self.step = step
    }

    func read(upTo count: Int) throws(SourceError) -> Bytes {
      let part = bytes.prefix(min(step, count))
      bytes = bytes.dropFirst(part.count)
      return Bytes(part)
    }
  }

  private static func names(_ bytes: Bytes, step: Int = .max) throws -> [ByteString?] {
    var reader = DocumentReader(SlowSource(bytes, step: step))
    var names: [ByteString?] = []
    while let node = try reader.next() { names.append(node["metadata"]?["name"]?.string) }
    return names
  }

  @Test(
    "UTF-16 and byte-order marks are read, however the input is chunked",
    arguments: [1, 2, 3, 5, 7, 64, .max])
  func encodings(step: Int) throws {
    #expect(try Self.names(Self.utf16(Self.text, isLittle: true), step: step) == ["ä🦢"])
    #expect(try Self.names(Self.utf16(Self.text, isLittle: false), step: step) == ["ä🦢"])
    let marked = Bytes("\u{feff}\(Self.text)\u{feff}---\n\u{feff}\(Self.text)".utf8)
    #expect(try Self.names(marked, step: step) == ["ä🦢", "ä🦢"])
    let json = Bytes("\u{feff}{\"metadata\": {\"name\": \"\u{feff}a\"}}".utf8)
    // Inside a string, a byte-order mark is an ordinary character.
    #expect(try Self.names(json, step: step) == ["\u{feff}a"])
  }

  @Test(
    "invalid UTF-16 is rejected",
    arguments: [[0xff, 0xfe, 0x61], [0xff, 0xfe, 0, 0xd8]])
  func brokenText(bytes: Bytes) {
    #expect(throws: SyntaxError.self) { try Self.names(bytes) }
  }
}
