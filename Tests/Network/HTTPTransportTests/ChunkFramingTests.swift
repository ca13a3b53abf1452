import KeelsonPrimitives
import NIOCore
import Testing

@testable import KeelsonHTTPTransport

@Suite("The framing of chunks")
struct ChunkFramingTests {
  private let chunks = ChunkFraming()

  @Test(
    "a chunk follows its length line, and ends with CRLF",
    arguments: [(1, "1"), (15, "f"), (16, "10"), (255, "ff"), (4_096, "1000"), (16_384, "4000")])
  func frames(count: Int, length: String) {
    let piece = Bytes(repeating: 7, count: count)
    let expected = Bytes("\(length)\r\n".utf8) + piece + Bytes("\r\n".utf8)
    #expect(Bytes(chunks.framed(piece).readableBytesView) == expected)
  }

  @Test("a chunk that many connections send is framed once")
  func sharesChunks() {
    let piece = Bytes("an event".utf8)
    func place(_ chunk: ByteBuffer) -> UnsafeRawPointer? {
      chunk.withUnsafeReadableBytes { $0.baseAddress }
    }
    let first = chunks.framed(piece)
    #expect(place(first) == place(chunks.framed(piece)))
    #expect(first == chunks.framed(Bytes("an event".utf8)))
  }

  @Test("a chunk that waits to be sent stays as it is")
  func keepsWaitingChunks() {
    let waiting = chunks.framed(Bytes("first".utf8))
    let next = chunks.framed(Bytes("other".utf8))
    #expect(String(buffer: waiting) == "5\r\nfirst\r\n")
    #expect(String(buffer: next) == "5\r\nother\r\n")
  }
}
