import Testing

@testable import keelson

@Suite("The schedule of certificate checks")
struct RenewalScheduleTests {
  private static let (now, year): (Int64, Int64) = (1_800_000_000, 365 * 86_400)

  @Test("the next check is due after an hour, or when the clock steps back")
  func hourly() {
    var schedule = RenewalSchedule()
    schedule.recordCheck(from: Self.now, to: Self.now + 1)
    #expect(!schedule.isDue(at: Self.now + 3_599))
    #expect(schedule.isDue(at: Self.now + 3_600))
    #expect(schedule.isDue(at: Self.now - 1))
  }

  @Test("a check during which the clock was set is repeated", arguments: [year, -year])
  func stepDuringCheck(step: Int64) {
    var schedule = RenewalSchedule()
    schedule.recordCheck(from: Self.now, to: Self.now + step)
    #expect(schedule.isDue(at: Self.now + 1))
    #expect(schedule.isDue(at: Self.now + step))
  }
}
