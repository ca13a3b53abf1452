import KeelsonStoredObjects
import Testing

@testable import KeelsonCommandRuntime

@Suite("A time of day")
struct ClockTimeTests {
  @Test("is the last such time, today or yesterday", arguments: 0..<24)
  func lastTime(hour: Int) throws {
    let now: Int64 = 1_799_500_000
    let time = try #require(PastMoment.lastTime(at: "\(hour):30", .seconds(now)))
    #expect((now - 86_399...now).contains(time))
  }
}
