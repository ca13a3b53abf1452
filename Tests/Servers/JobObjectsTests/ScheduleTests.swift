import KeelsonArchive
import KeelsonDocuments
import KeelsonJobs
import KeelsonMember
import KeelsonPrimitives
import Testing

@testable import KeelsonJobObjects

@Suite("Job objects")
struct ScheduleTests {
  private let defaults: ScheduleDefaults

  init() throws {
    var retention = RetentionPolicy()
    retention.count = 5
    defaults = try ScheduleDefaults(
      schedule: "@every 6h", timeZone: "", retention: retention, drills: true)
  }

  private func resolve(_ spec: ByteString) throws -> (
    schedule: ArchiveSchedule, text: ByteString, problem: ByteString?
  ) {
    defaults.resolve(
      StoredJob(name: "nightly", value: try Value(json: Bytes(#"{"spec": {\#(spec)}}"#.utf8))))
  }

  @Test(
    "run at the times of a CronJob",
    arguments: [
      ("@daily", "", "2026-12-31T00:00:00Z", "2027-01-01T00:00:00Z"),
      ("@every 2d", "", "2026-12-31T00:00:00Z", "2027-01-02T00:00:00Z"),
      ("*/20 9-17 * * mon-fri", "", "2026-01-09T17:40:00Z", "2026-01-12T09:00:00Z"),
      ("0 0 29 2 *", "", "2026-01-01T00:00:00Z", "2028-02-29T00:00:00Z"),
      // Either day field is enough.
      ("0 0 13 * fri", "", "2026-01-10T00:00:00Z", "2026-01-13T00:00:00Z"),
      ("0 3 * * *", "Asia/Kathmandu", "2026-01-01T00:00:00Z", "2026-01-01T21:15:00Z"),
      // 02:30 is skipped in spring, and occurs twice in autumn.
      ("30 2 * * *", "Europe/Berlin", "2026-03-28T01:30:00Z", "2026-03-30T00:30:00Z"),
      ("30 2 * * *", "Europe/Berlin", "2026-10-25T00:30:00Z", "2026-10-25T01:30:00Z"),
      ("0 12 * * *", "America/New_York", "2050-07-01T00:00:00Z", "2050-07-01T16:00:00Z"),
    ])
  func times(schedule: ByteString, zone: ByteString, after: ByteString, expected: ByteString) throws
  {
    let next = try resolve(#""schedule": "\#(schedule)", "timeZone": "\#(zone)""#).schedule.next
    #expect(next(try #require(Timestamp.seconds(after))).map { Timestamp.text($0) } == expected)
  }

  @Test("take what they omit from the flags, and replace the retention as a whole")
  func overrides() throws {
    let plain = try resolve("").schedule
    #expect(plain.next(0) == 6 * 3_600 && plain.retention.count == 5 && plain.drills)
    let own = try resolve(
      #""retention": {"maxAge": "1d24h", "weekly": 4}, "drill": false, "suspend": true"#
    ).schedule
    #expect(
      own.retention.count == 0 && own.retention.seconds == 48 * 3_600 && own.retention.weekly == 4)
    #expect(own.next(0) == nil && !own.drills)
    #expect(own.retention.suspendedPeriod == 21_600)
  }

  @Test(
    "that are invalid run at the times of the flags, and delete nothing",
    arguments: [
      #""schedule": "0 0 30 2 *""#, #""schedule": "daily""#, #""schedule": "@every -1h""#,
      #""timeZone": "../UTC""#,
      #""retention": {"count": 1, "maxAge": "a week"}"#,
    ])
  func invalid(spec: ByteString) throws {
    let (schedule, _, problem) = try resolve(spec)
    #expect(problem != nil && schedule.next(0) == 6 * 3_600 && schedule.retention.keepsAll)
  }

  @Test("set the compaction mode, and compact nothing if they are invalid")
  func compaction() throws {
    let json =
      #"[{}, {"retention": "2h"}, {"revisions": 500}, {"retention": "2h", "suspend": true}, {"retention": "soon"}]"#
    let specs = try Value(json: Bytes(json.utf8)).list()
    #expect(
      specs.map(AutoCompaction.init) == [
        nil, .adaptive(seconds: 7_200), .revision(500), .off, .off,
      ])
  }
}
