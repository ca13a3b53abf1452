import KeelsonHTTPServer
import KeelsonPrimitives
import Testing

@testable import KeelsonHTTPTransport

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

  @Test("compression pauses after two large chunks that do not shrink, and then resumes")
  func pause() throws {
    var random = SplitMix64(seed: 1)
    let noise = (0..<65_536).map { _ in UInt8(truncatingIfNeeded: random.next()) }
    let zeros = Bytes(repeating: 0, count: 1_000)
    let chunks = [noise, zeros, noise, noise] + Array(repeating: zeros, count: 17)
    let stream = GzipStream()
    let sent = chunks.indices.map { stream.compress(chunks[$0], isLast: $0 == chunks.count - 1) }

    #expect(chunks.indices.filter { sent[$0].count < chunks[$0].count } == [1, 19, 20])
    #expect(try Gzip.decompress(sent.flatMap(\.self), limit: 1 << 20) == chunks.flatMap(\.self))
  }

  @Test(
    "zlib reads random, repetitive and constant chunks, compressed or stored",
    arguments: UInt64(0)..<20)
  func mixed(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    let stream = GzipStream()
    var (body, compressed) = (Bytes(), Bytes())
    for index in 0..<12 {
      if seed % 2 == 0, index == 8 { stream.stopCompressing() }
      let count = Int(random.next() % (2 << (random.next() % 17)))
      let mask = [0, 1, 63, 255].randomElement(using: &random) as UInt64? ?? 0
      let base = random.next() % 2 * 255
      let chunk = (0..<count).map { _ in UInt8(base ^ (random.next() & mask)) }
      body += chunk
      compressed += stream.compress(chunk, isLast: index == 11)
    }
    #expect(try Gzip.decompress(compressed, limit: body.count) == body)
  }
}
