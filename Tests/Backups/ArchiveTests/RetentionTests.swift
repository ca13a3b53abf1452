import KeelsonPrimitives
import Testing

@testable import KeelsonArchive

@Suite("Retention")
struct RetentionTests {
  private let sample: SampleArchive

  /// Backups every six hours for 15 days, at revisions 1 to 60, with a segment between each two.
  init() throws {
    sample = try SampleArchive(encrypted: false)
    for revision in Int64(1)...60 {
      try sample.backup(at: revision, seconds: (revision - 1) * 6 * 3_600)
      try sample.segment(revision + 1...revision + 1)
    }
  }

  private var archived: [String: Bytes] {
    sample.target.objects.filter { !$0.key.contains("/marks/") }
  }

  /// Prunes, and returns the revisions of the remaining backups.
  private func prune(isGradual: Bool = false, _ configure: (inout RetentionPolicy) -> Void) throws
    -> [Int64]
  {
    var policy = RetentionPolicy()
    configure(&policy)
    let archive = sample.archive
    try archive.delete(
      PrunePlan(
        archive.catalogs()[0], policies: ["default": policy], fallback: "default",
        isGradual: isGradual))
    #expect(try archive.catalogs()[0].problems == [])
    return try archive.catalogs()[0].backups.map(\.position.revision.rawValue)
  }

  @Test("without rules keeps everything")
  func noRules() throws {
    let before = sample.target.objects
    #expect(try prune { _ in }.count == 60 && archived == before)
  }

  @Test("by count keeps the changes since the oldest backup, and manual backups")
  func count() throws {
    try sample.backup(at: 7, schedule: "")
    #expect(try prune { $0.count = 2 } == [7, 59, 60])
    #expect(archived.count == 3 * 2 + 2)
    for revision in [7, 59, 60, 61] as [Int64] {
      #expect(sample.failure(.revision(Revision(revision))) == "")
    }
  }

  @Test("by age keeps the backup before the window, and never fewer than three")
  func age() throws {
    #expect(try prune { $0.seconds = 25 * 3_600 } == [55, 56, 57, 58, 59, 60])
    #expect(try prune { $0.seconds = 1 } == [58, 59, 60])
  }

  @Test(
    "thins by local days and weeks",
    arguments: [(0, [28, 48, 52, 56]), (7, [27, 51, 55])] as [(Int64, [Int64])])
  func thinning(offsetHours: Int64, older: [Int64]) throws {
    let kept = try prune {
      ($0.daily, $0.weekly, $0.utcOffset) = (4, 3, { _ in offsetHours * 3_600 })
    }
    #expect(kept == older + [58, 59, 60])
  }

  @Test(
    "of a suspended schedule holds changes only as long as it would have",
    arguments: [(1, 58), (30, 6)])
  func suspended(periodDays: Int, expiredSegments: Int) throws {
    let kept = try sample.backup(at: 7, schedule: "trial")
    var (usual, trial) = (RetentionPolicy(), RetentionPolicy())
    (usual.count, trial.count, trial.suspendedPeriod) = (2, 1, Int64(periodDays) * 86_400)
    let plan = PrunePlan(
      try sample.archive.catalogs()[0], policies: ["default": usual, "trial": trial],
      fallback: "default", isGradual: false)
    #expect(plan.segments.count == expiredSegments)
    #expect(!plan.backups.contains(kept))
  }

  @Test("does not count a backup whose data is lost")
  func lostBackup() throws {
    sample.target.delete(try sample.archive.catalogs()[0].backups[59].dataName)
    var policy = RetentionPolicy()
    policy.count = 1
    let plan = PrunePlan(
      try sample.archive.catalogs()[0], policies: ["": policy], fallback: "", isGradual: false)
    try sample.archive.delete(plan)
    #expect(try sample.restore().records.count == 61)
  }

  @Test(
    "keeps the changes after damaged backups until a usable one expires",
    arguments: [(0, 0), (2, 0), (1, 59)])
  func damagedBackups(count: Int, expiredSegments: Int) throws {
    for backup in try sample.archive.catalogs()[0].backups.dropLast(2) {
      sample.target.delete(backup.dataName)
    }
    var policy = RetentionPolicy()
    policy.count = count
    let plan = PrunePlan(
      try sample.archive.catalogs()[0], policies: ["": policy], fallback: "", isGradual: false)
    #expect(plan.segments.count == expiredSegments)
  }

  @Test("keeps an expired backup that the changes of another schedule need")
  func onlyBase() throws {
    for revision in Int64(62)...64 {
      try sample.backup(at: revision, schedule: "often")
      try sample.segment(revision + 1...revision + 1)
    }
    var often = RetentionPolicy()
    often.count = 1
    let plan = PrunePlan(
      try sample.archive.catalogs()[0], policies: ["default": RetentionPolicy(), "often": often],
      fallback: "default", isGradual: false)
    #expect(plan.backups.map(\.position.revision) == [Revision(63)])
  }

  @Test("tells the loss of the oldest backup from its deletion", arguments: [false, true])
  func oldest(isPruned: Bool) throws {
    _ = try prune { $0.count = 3 }
    let catalog = try sample.archive.catalogs()[0]
    if isPruned { try sample.archive.delete(PrunePlan(backup: catalog.backups[0].id, in: catalog)) }
    sample.target.delete(catalog.backups[0].name)
    #expect(try sample.archive.catalogs()[0].problems.isEmpty == isPruned)
  }

  @Test("deletes few backups at once after the clock has jumped ahead")
  func clockJump() throws {
    try sample.backup(at: 61, seconds: 3_650 * 86_400)
    #expect(try prune(isGradual: true) { $0.seconds = 30 * 86_400 } == Array(3...61))
    #expect(sample.failure(.revision(Revision(4))) == "")
  }
}
