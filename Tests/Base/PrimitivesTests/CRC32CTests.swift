import KeelsonPrimitives
import Testing

/// Processors other than x86-64 use the portable code, which no other test reaches.
@Suite("CRC-32C")
struct CRC32CTests {
  /// The inputs of 32 bytes are those of RFC 3720, appendix B.4.
  static let knownAnswers: [([UInt8], UInt32)] = [
    ([], 0),
    (Array("123456789".utf8), 0xE306_9283),
    (Array(repeating: 0, count: 32), 0x8A91_36AA),
    (Array(repeating: 0xFF, count: 32), 0x62A8_AB43),
    (Array(0..<32), 0x46DD_794E),
    (Array((0..<32).reversed()), 0x113F_DB5C),
  ]

  @Test("gives the known answers, wherever the input is split", arguments: knownAnswers)
  func known(bytes: [UInt8], expected: UInt32) {
    for split in 0...bytes.count {
      let head = Array(bytes[..<split])
      let tail = Array(bytes[split...])
      #expect(CRC32C.portableChecksum(tail, continuing: CRC32C.portableChecksum(head)) == expected)
      #expect(CRC32C.checksum(tail, continuing: CRC32C.checksum(head)) == expected)
    }
  }

  @Test("the portable code agrees with the processor on every entry of its tables")
  func tables() {
    for byte in UInt8.min...UInt8.max {
      let bytes = Array(repeating: byte, count: 8)
      #expect(CRC32C.portableChecksum(bytes) == CRC32C.checksum(bytes))
    }
  }
}
