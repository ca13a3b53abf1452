import KeelsonArchive
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import Testing

@testable import KeelsonJobs

@Suite("A start beside backups")
struct StartCheckTests {
  private let time = SimulatedTime()
  private let target: SimulatedTarget

  init() { target = SimulatedTarget(time) }

  private func check(newStore: Bool = false) -> StartCheck {
    StartCheck(target, hasNewStoreFlag: newStore)
  }

  /// Writes a key, and runs the jobs until the target has it.
  private func archiveWrite(in cluster: SimulatedCluster) throws -> Survivor {
    try cluster.set([1], to: Bytes("\(cluster.revision)".utf8))
    let survivor = Survivor(
      timeline: cluster.timeline, revision: cluster.store.currentRevision,
      lastIndex: cluster.store.appliedIndex, lastWriteTime: time.wallTime)
    for _ in 0..<3 {
      cluster.runJobs()
      time.milliseconds += 5_000
    }
    try #require(cluster.leader.metric("restorable_revision") == cluster.revision)
    return survivor
  }

  private func makeCluster() throws -> SimulatedCluster {
    try SimulatedCluster(members: 1, time, target, ArchiveSchedule(minutes: 60, count: 3))
  }

  @Test("an empty store needs an empty target, or the flag")
  func emptyStore() throws {
    #expect(check().objectionToEmptyStore() == nil)
    target.isDown = true
    guard case .unknown? = check().objectionToEmptyStore() else {
      Issue.record("a target that is down counts as empty")
      return
    }
    #expect(check(newStore: true).objectionToEmptyStore() == nil)

    target.isDown = false
    let cluster = try makeCluster()
    let survivor = try archiveWrite(in: cluster)
    guard case .newerBackups(let backups)? = check().objectionToEmptyStore() else {
      Issue.record("the backups were not found")
      return
    }
    #expect(backups.revision == survivor.revision)
    #expect(check(newStore: true).objectionToEmptyStore() == nil)

    let archive = try cluster.archive()
    try archive.setNewStoreMark(true, in: archive.catalog(of: cluster.timeline))
    #expect(check(newStore: true).objectionToEmptyStore() == .spentFlag(backups))
    #expect(check().objectionToEmptyStore() == .newerBackups(backups))
    #expect(check(newStore: true).objectionToEmptyStore() == nil)
  }

  @Test("only a survivor that has every archived write may force a new cluster")
  func forcing() throws {
    let cluster = try makeCluster()
    let behind = try archiveWrite(in: cluster)
    let current = try archiveWrite(in: cluster)
    func refuses(_ survivor: Survivor, _ change: (inout Survivor) -> Void = { _ in }) -> Bool {
      var survivor = survivor
      change(&survivor)
      return check().objection(toForcing: survivor, branch: nil) != nil
    }

    #expect(refuses(behind))
    #expect(refuses(behind) { $0.lastWriteTime = current.lastWriteTime }, "in one time mark")
    #expect(refuses(behind) { $0.lastIndex = current.lastIndex }, "with replaced entries")
    #expect(!refuses(current))
    #expect(!refuses(current) { $0.revision = behind.revision }, "with writes only in the log")
    #expect(!refuses(current) { $0.lastIndex = behind.lastIndex }, "after a missed election")
    #expect(!refuses(behind) { $0.timeline = nil }, "restored")
    #expect(check(newStore: true).objection(toForcing: behind, branch: nil) == nil)
  }

  @Test("a survivor may not force a new cluster after another timeline has replaced its own")
  func forcingAfterReplacement() throws {
    let cluster = try makeCluster()
    var old = try archiveWrite(in: cluster)
    old.timeline = TimelineID(rawValue: 1)
    let current = try archiveWrite(in: cluster)
    guard case .newerBackups(let backups)? = check().objection(toForcing: old, branch: nil) else {
      Issue.record("the other timeline was not found")
      return
    }
    #expect(backups.timeline == cluster.timeline)

    var later = old
    later.lastWriteTime = time.wallTime
    #expect(check().objection(toForcing: later, branch: nil) == nil, "the other one is older")
    old.revision = current.revision.next
    #expect(check().objection(toForcing: old, branch: nil) == nil, "the other one began empty")
  }

  @Test("the mark of --new-store keeps its stored name")
  func storedMark() throws {
    let cluster = try makeCluster()
    _ = try archiveWrite(in: cluster)
    try target.put("\(cluster.timeline)/marks/new-store", [])
    #expect(try cluster.archive().catalog(of: cluster.timeline).marks.contains(.newStore))
  }

  @Test("a target is new unless the member, or an earlier release, has run with it")
  func targetRecord() {
    let directory = TemporaryDirectory()
    #expect(TargetRecord(in: directory.path + "/missing").isNew("s3://b/p"))

    let record = TargetRecord(in: directory.path)
    #expect(!record.isNew("s3://b/p"))
    directory.write("keelson-target 1 s3://b/p?region=a\n", to: "target")
    #expect(!record.isNew("s3://b/p/?region=b"))
    #expect(record.isNew("s3://b/q"))

    record.update(to: "s3://b/q")
    #expect(!record.isNew("s3://b/q"))
  }
}
