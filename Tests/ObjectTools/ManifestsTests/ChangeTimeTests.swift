import KeelsonPrimitives
import KeelsonStoredObjects
import Testing

@Suite("The printed time of a change")
struct ChangeTimeTests {
  @Test(
    "is the first millisecond that includes the change",
    arguments: [
      (0, "08:00:00.000Z"), (1, "08:00:00.001Z"), (1_000_000, "08:00:00.001Z"),
      (999_000_001, "08:00:01.000Z"),
    ])
  func roundsUp(nanoseconds: Int, clock: String) throws {
    let time = Duration.seconds(1_800_000_000) + .nanoseconds(nanoseconds)
    let text = ChangeTime.text(time)
    #expect(String(text) == "2027-01-15T" + clock)

    let copied = try #require(ChangeTime.parse(text))
    #expect((time..<time + ChangeTime.resolution).contains(copied))
  }
}
