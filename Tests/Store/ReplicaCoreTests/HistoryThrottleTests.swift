import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import Testing

@testable import KeelsonReplicaCore

@Suite("The throttling of groups with too much history")
struct HistoryThrottleTests {
  private var throttle = HistoryThrottle()

  private mutating func admits(_ bytes: Int64, atSecond second: Int) -> Bool {
    throttle.admits(
      bytes, of: StorageGroup(namespace: Bytes("shop".utf8)), .init(bytes: 1_000, seconds: 10),
      at: MonotonicTime(nanoseconds: 0) + .seconds(second))
  }

  @Test("admits writes at its rate, however often they are tried")
  mutating func rate() {
    let admitted = (0...10).filter { admits(300, atSecond: $0) }
    #expect(admitted == [3, 6, 9])
  }

  @Test("saves up at most one bucket")
  mutating func burst() {
    let admitted = [0, 500, 500, 500].map { admits(400, atSecond: $0) }
    #expect(admitted == [false, true, true, false])
  }
}
