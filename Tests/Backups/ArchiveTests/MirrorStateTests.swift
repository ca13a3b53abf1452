import KeelsonArchive
import KeelsonEnvironment
import KeelsonPrimitives
import Testing

@Suite("A mirror's state")
struct MirrorStateTests {
  /// Format 1. Later releases must read these values.
  private static let state = "keelson-mirror 1 70 41 current 40_9000000000_-_-_- https://a:2379"
  private static let periods = "0_0_5_1000000000_0\n10_2000000000_20_4000000000_12\n"

  private static func time(_ seconds: Int64) -> WallTime {
    WallTime(nanoseconds: seconds * 1_000_000_000)
  }

  @Test("format 1 is read and written")
  func format() throws {
    let state = try #require(MirrorState(Bytes(Self.state.utf8)))
    #expect(state.encoded == Bytes(Self.state.utf8))
    #expect(state.position == Revision(70))
    #expect(state.periods(Bytes(Self.periods.utf8), at: Self.time(15)).count == 3)

    let period = try #require(state.periods(Bytes(Self.periods.utf8), at: Self.time(14)).last)
    let numbers: [Int64] = Array(0...30)
    #expect(numbers.filter { period.hides(Revision($0)) } == Array(13...19))
    #expect(numbers.filter { period.hidesTime(of: Revision($0)) } == Array(11...20))
    #expect(numbers.filter { period.hides(Self.time($0)) } == [3])
    let name = ArchiveMark.unseen(period).name(in: TimelineID(rawValue: 1))
    #expect(name.hasSuffix("/marks/unseen_10_2000000000_20_4000000000_12"))
  }

  @Test(
    "other values are refused",
    arguments: [
      "", "keelson-mirror 2 1 1 current 0_0_-_-_- a", "keelson-mirror 1 1 1 current 0_-1_-_-_- a",
      "keelson-mirror 1 9223372036854775807 1 current 0_0_-_-_- a",
    ])
  func damaged(text: String) {
    #expect(MirrorState(Bytes(text.utf8)) == nil)
  }
}
