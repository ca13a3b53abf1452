import KeelsonPrimitives
import Testing

@testable import KeelsonJobs

@Suite("Which backups expire")
struct RetentionTests {
  private func backup(day: Int64, revision: Int64, timeline: UInt64? = 1) -> BackupName {
    BackupName(
      time: day * 86_400, revision: Revision(revision),
      timeline: timeline.map(TimelineID.init(rawValue:)))
  }

  @Test(
    "none of another timeline or without one, and none with a higher revision",
    arguments: [BackupRetention.files(1), .seconds(1)])
  func foreign(retention: BackupRetention) {
    let (own, new) = (backup(day: 1, revision: 5), backup(day: 100, revision: 10))
    let others = [
      backup(day: 1, revision: 5, timeline: 2), backup(day: 1, revision: 5, timeline: nil),
      backup(day: 1, revision: 11),
    ]
    #expect(retention.expired(among: others + [own, new], after: new) == [own])
    let anonymous = backup(day: 100, revision: 10, timeline: nil)
    #expect(retention.expired(among: others + [own, anonymous], after: anonymous).isEmpty)
  }

  @Test("by count the lowest revisions, whatever their dates", arguments: [5, 10])
  func futureDates(revision: Int64) {
    let future = (400..<403).map { backup(day: $0, revision: revision) }
    let (previous, new) = (backup(day: 1, revision: 10), backup(day: 2, revision: 10))
    #expect(
      BackupRetention.files(2).expired(among: [new, previous] + future, after: new) == future)
  }

  @Test("by age only two at once, so that a wrong clock does not delete all")
  func clockAhead() {
    let all = (1...14).map { backup(day: $0, revision: $0) }
    let retention = BackupRetention.seconds(14 * 86_400)
    #expect(retention.expired(among: all, after: backup(day: 15, revision: 15)).isEmpty)
    #expect(retention.expired(among: all, after: backup(day: 16, revision: 15)) == [all[0]])
    #expect(
      retention.expired(among: all, after: backup(day: 4_000, revision: 15)) == Array(all[..<2]))
  }

  @Test("the timeline is part of the name")
  func names() {
    let name = backup(day: 1, revision: 7, timeline: 0xab)
    let file = "keelson-m1-19700102T000000Z-t00000000000000ab-r7.db"
    #expect(name.file(of: "m1") == file && BackupName(file, of: "m1") == name)
    for timeline in ["ab", "00000000000000AB", "+0000000000000ab", "00000000000000abc"] {
      #expect(BackupName("keelson-m1-19700102T000000Z-t\(timeline)-r7.db", of: "m1") == nil)
    }
  }
}
