import KeelsonPrimitives
import Testing

@Suite("Backoff")
struct BackoffTests {
  @Test("doubles up to its limit, however many attempts fail")
  func doubling() {
    var backoff = Backoff(from: .seconds(1), to: .seconds(5))
    #expect((0..<4).map { _ in backoff.next().components.seconds } == [1, 2, 4, 5])
    #expect(backoff.delay(.max) == .seconds(5))

    backoff.reset()
    #expect(backoff.next() == .seconds(1))
    backoff.exhaust()
    #expect(backoff.next() == .seconds(5))
  }

  @Test("spreads a delay over its upper half")
  func jitter() {
    let backoff = Backoff(from: .seconds(1), to: .seconds(8), hasJitter: true)
    let delays = Set((0..<100).map { _ in backoff.delay(2) })
    #expect(delays.count > 1)
    #expect(delays.allSatisfy((Duration.seconds(2) ... .seconds(4)).contains))
  }
}
