import Primitives
import Testing

@testable import HTTPTransport

@Suite("Bodies that are compressed in chunks")
struct GzipStreamTests {
  @Test("chunks of any length form one complete body")
  func pieces() throws {
    var random = SplitMix64(seed: 7)
    let stream = GzipStream()
    var body: Bytes = []
    var compressed: Bytes = []
    for count in [0, 1, 70_000, 300_000, 0, 65_536] {
      let piece = (0..<count).map { _ in UInt8(truncatingIfNeeded: random.next() & 31) }
      body += piece
      compressed += stream.compress(piece, isLast: false)
    }
    compressed += stream.compress([], isLast: true)
    #expect(compressed.count < body.count)
    #expect(try Gzip.decompress(compressed, limit: body.count) == body)
    #expect(try Gzip.decompress(GzipStream().compress([], isLast: true), limit: 0) == [])
  }
}
