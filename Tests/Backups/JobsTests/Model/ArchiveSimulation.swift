import Glibc
import KeelsonArchive
import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonSnapshotFile

@testable import KeelsonJobs

/// Draws faults, and compares what the jobs report with the model after each.
final class ArchiveSimulation {
  enum Fault: CaseIterable {
    case lostSegment, damagedSegment, unreadableSegment, rottenSegment, wrongSegment
    case lostBackup, damagedBackup, unreadableManifest, rottenBackup, emptiedTarget
    case outage, restartInOutage, lostSpoolFile, newLeader, copiedDisk, newSchedule, fullDisk
    case wrongKey, noKey, wrongKeyInOutage, slowRotation, interruptedRotation
    case takeoverInOutage, fillingDisk, newTimeline
  }

  struct Violation: Error, CustomStringConvertible { let description: String }

  let time = SimulatedTime()
  let target: SimulatedTarget
  let cluster: SimulatedCluster
  private var copy: SimulatedCluster?
  var random: SeededGenerator
  private var steps: [Fault] = []
  private(set) var intervalMinutes: Int64 = 180
  private(set) var restoreCount = 0

  init(seed: UInt64, bug: PlantedArchiveBug? = nil) throws {
    (random, target) = (SeededGenerator(seed: seed), SimulatedTarget(time))
    cluster = try SimulatedCluster(
      members: 2, time, target, .init(minutes: intervalMinutes, count: 4), bug: bug)
    try pass(minutes: 5, ticks: 5)
  }

  /// Runs the faults in random order, each at least once, and returns the number of steps.
  @discardableResult
  func run(days: Int64, faults: [Fault] = Fault.allCases) throws -> Int {
    let end = time.seconds + days * 86_400
    repeat {
      for fault in faults.shuffled(using: &random) {
        steps.append(fault)
        try harmless { try pass(minutes: .random(in: 10...240, using: &random), ticks: 4) }
        try inject(fault)
        try checkReports()
        try cluster.compact()
      }
    } while time.seconds < end
    return steps.count
  }

  // MARK: Faults

  private func inject(_ fault: Fault) throws {
    switch fault {
    case .lostSegment: try lose(neededSegment()) { $0 = nil }
    case .damagedSegment: try lose(neededSegment(), damage)
    case .unreadableSegment: try lose(neededSegment()) { $0?.isReadable = false }
    case .lostBackup: try lose(anyBackup() + ".data") { $0 = nil }
    case .damagedBackup: try lose(anyBackup() + (draw() ? ".data" : ".json"), damage)
    case .unreadableManifest: try lose(anyBackup() + ".json") { $0?.isReadable = false }
    case .rottenSegment, .rottenBackup:
      // The listing shows no change, so this may last until the next drill.
      try pass(minutes: 3, ticks: 3)
      let backup = try catalog().backups.last
      guard
        let name = try fault == .rottenBackup
          ? backup.map({ path($0) + ".data" }) : neededSegment(after: backup)
      else { return }
      damage(&target[name])
      try expectAlert(minutes: intervalMinutes + 10)
    case .wrongSegment: try falsifyNewestSegment()
    case .emptiedTarget:
      target.objects = [:]
      if draw() { try restart() }
      try expectAlert()
    case .outage, .restartInOutage, .lostSpoolFile: try harmless { try outage(fault) }
    case .newLeader:
      try harmless {
        try pass(minutes: 1, ticks: 1)
        try changeLeader()
      }
    case .copiedDisk: try runCopy()
    case .newSchedule:
      intervalMinutes = .random(in: 120...360, using: &random)
      var schedule = ArchiveSchedule(
        minutes: intervalMinutes, count: .random(in: 4...6, using: &random))
      schedule.retention.daily = .random(in: 0...3, using: &random)
      try harmless { cluster.schedules = [schedule] }
    case .fullDisk, .fillingDisk:
      let before = try catalog().backups
      cluster.disk = fault == .fullDisk ? .full : .filledByDrill
      try pass(minutes: 2 * intervalMinutes + 2, ticks: 2)
      try require(cluster.leader.metric("retention_blocked") == 1, "skipped drills raise no alert")
      try require(cluster.leader.metric("last_drill_failed") == 0, "a lack of room fails a drill")
      try require(
        Set(catalog().backups).isSuperset(of: before), "a backup was pruned without a drill")
      cluster.disk = .empty
    case .wrongKey: try harmless { try leadWithoutKey() }
    case .noKey: try harmless { try leadWithoutKey([]) }
    case .wrongKeyInOutage: try harmless(spoolWithWrongKey)
    case .slowRotation: try harmless(rotateSlowly)
    case .interruptedRotation: try interruptRotation()
    case .takeoverInOutage: try harmless(takeOverInOutage)
    case .newTimeline: try forceNewTimeline()
    }
  }

  func draw() -> Bool { .random(using: &random) }

  private func damage(_ object: inout SimulatedTarget.Object?) {
    guard let count = object?.bytes.count else { return }
    object?.bytes[count - .random(in: 2...3, using: &random)] ^= 0x40
  }

  /// Replaces a segment with one that is intact, but has other records. Only a hash shows that.
  private func falsifyNewestSegment() throws {
    let catalog = try catalog()
    guard let segment = catalog.segments.last, let base = catalog.backups.last,
      segment.start.covers(base.position),
      !catalog.segments.dropLast().contains(where: { $0.end.revision > segment.start.revision })
    else { return }
    var entries = ByteWriter()
    ArchiveEntry.time(segment.time).append(to: &entries)
    for revision in segment.start.revision.rawValue..<segment.end.revision.rawValue {
      // A KeyValue with the key "z".
      let record = SnapshotRecord(
        revision: SubRevision(main: Revision(revision + 1), sub: 0), isTombstone: false,
        stored: [0x0a, 1, 0x7a, 0x10, 1, 0x18, 1, 0x20, 1])
      ArchiveEntry.record(record).append(to: &entries)
    }
    let bytes = try cluster.archive().seal(segment, of: cluster.branch, entries: entries.bytes)
    try target.put(segment.name(in: cluster.branch), bytes)
    try expectAlert(minutes: intervalMinutes + 10)
  }

  func restart() throws {
    try cluster.leader.restart()
    cluster.elect(cluster.leadership.member)
  }

  private func changeLeader() throws {
    if draw() { try restart() }
    cluster.elect(.random(in: 0...1, using: &random))
  }

  private func lose(_ name: String?, _ change: (inout SimulatedTarget.Object?) -> Void) throws {
    guard let name else { return }
    time.milliseconds += 1_000
    change(&target[name])
    target[name]?.modified = time.milliseconds
    // A new leader may upload a missing segment again, and then nothing is lost.
    if draw(), target[name] != nil || name.hasSuffix(".data") { try changeLeader() }
    try expectAlert()
  }

  private func outage(_ fault: Fault) throws {
    target.isDown = true
    if fault == .restartInOutage {
      try draw() ? restart() : cluster.elect(1 - cluster.leadership.member)
    }
    try pass(minutes: .random(in: 15...100, using: &random), ticks: 8)
    try require(cluster.leader.metric("restorable_age_seconds") > 60, "an outage raises no alert")
    if fault == .lostSpoolFile {
      let (directory, folder) = (cluster.leader.directory, "spool/\(cluster.branch)/changes")
      let name = directory.names(in: folder).randomElement(using: &random) ?? ""
      try require(unlink("\(directory.path)/\(folder)/\(name)") == 0, "nothing is spooled")
    } else {
      try cluster.compact()
    }
    target.isDown = false
  }

  private func takeOverInOutage() throws {
    target.isDown = true
    try pass(minutes: 30, ticks: 3)
    try draw() ? restart() : cluster.elect(1 - cluster.leadership.member)
    cluster.runJobs()
    try require(cluster.leader.metric("restorable_age_seconds") >= 30 * 60, "the age has fallen")
    target.isDown = false
  }

  private func runCopy() throws {
    let (timeline, common, start) = (cluster.branch, cluster.revision, time.seconds)
    let other = try cluster.copy(.init(minutes: 4, count: 1))
    // The copy starts before the original has written again.
    other.schedules[0].next = { max($0, start) + 240 }
    other.runJobs()
    let before = try catalog().backups.suffix(3)
    copy = other
    try expectAlert()
    copy = nil
    try require(
      Set([timeline, cluster.branch, other.branch]).count == 3, "two stores share a timeline")

    let old = try cluster.archive().catalog(of: timeline)
    try require(
      Set(old.backups).isSuperset(of: before), "the copy has pruned the original's backups")
    for revision in common...max(common, old.ranges.last?.end.revision.rawValue ?? 0) {
      let found = try restore(.revision(Revision(revision)), of: timeline)
      let wanted = [cluster, other].compactMap {
        $0.history.dropFirst(Int(revision)).first?.contents
      }
      try require(wanted.contains(found), "revision \(revision) mixes two stores")
    }
    target.objects = target.objects.filter { $0.key.hasPrefix("\(cluster.branch)") }
  }

  // MARK: Victims

  func catalog() throws -> TimelineCatalog {
    try cluster.archive().catalog(of: cluster.branch)
  }

  private func path(_ backup: BackupManifest) -> String { "\(backup.timeline)/full/\(backup.id)" }

  private func anyBackup() throws -> String {
    try catalog().backups.randomElement(using: &random).map(path) ?? ""
  }

  /// Returns a segment with a restorable revision that no other object has.
  private func neededSegment(after backup: BackupManifest? = nil) throws -> String? {
    let catalog = try catalog()
    let start = (backup ?? catalog.ranges.last?.base)?.position.revision ?? .zero
    return catalog.segments.filter { segment in
      let last = segment.end.revision
      return last > max(start, segment.start.revision)
        && !catalog.segments.contains {
          $0 != segment && $0.start.revision < last && last <= $0.end.revision
        }
    }.randomElement(using: &random)?.name(in: cluster.branch)
  }

  // MARK: Time

  func pass(minutes: Int64, ticks: Int64) throws {
    let clusters = [cluster, copy].compactMap(\.self)
    for _ in 0..<ticks {
      time.milliseconds += minutes * 60_000 / ticks
      for cluster in clusters.shuffled(using: &random) {
        for _ in 0..<Int.random(in: 1...4, using: &random) {
          time.milliseconds += 10
          try cluster.write(&random)
        }
        cluster.runJobs()
      }
    }
  }

  /// Lets the last changes reach the target.
  func settle() {
    for _ in 0..<4 {
      time.milliseconds += 5_000
      cluster.runJobs()
    }
  }

  // MARK: Checks

  func require(_ condition: Bool, _ message: @autoclosure () -> String) throws {
    if condition { return }
    throw Violation(
      description: "step \(steps.count), \(steps.suffix(3).map { "\($0)" }): \(message())\n"
        + cluster.log.joined(separator: "\n"))
  }

  func expectAlert(minutes: Int64 = 10) throws {
    let start = time.seconds
    if minutes > 10 { try pass(minutes: minutes - 10, ticks: 2) }
    try pass(minutes: 9, ticks: 6)
    let alert = cluster.leader.metric("last_gap_timestamp_seconds")
    try require(alert >= start, "the loss has raised no alert")
    try require(
      cluster.leader.metric("last_backup_timestamp_seconds") >= alert,
      "no full backup has followed the loss")
  }

  /// Checks that `body` loses no revision, and raises no false alarm.
  private func harmless(_ body: () throws -> Void) throws {
    let (start, revision) = (time.seconds, cluster.revision)
    try body()
    settle()
    try require(cluster.leader.metric("last_gap_timestamp_seconds") <= start, "a gap is reported")
    try require(cluster.leader.metric("last_drill_failed") == 0, "a drill has failed")
    let range = try catalog().ranges.last
    try require(range?.base.position.revision.rawValue ?? .max <= revision, "revisions are lost")
    try require(range?.end.revision.rawValue == cluster.revision, "uploads have stopped")
  }

  private func restore(_ point: RestorePoint, of timeline: TimelineID) throws -> Contents {
    restoreCount += 1
    do { return try Contents(at: point, of: timeline, in: cluster.archive()) } catch {
      try require(false, "\(point) is reported as restorable: \(error)")
      throw error
    }
  }

  private func checkReports() throws {
    settle()
    try require(cluster.leader.metric("restorable_revision") == cluster.revision, "the metric lags")
    try require(cluster.leader.metric("backup_overdue_seconds") < 60, "full backups have stopped")
    try require(
      restore(.latest, of: cluster.branch) == cluster.contents, "the newest state differs")
    for range in try catalog().ranges {
      let (first, last) = (range.base.position.revision.rawValue, range.end.revision.rawValue)
      let time = WallTime(
        nanoseconds: .random(
          in: range.base.time.nanoseconds...range.endTime.nanoseconds, using: &random))
      let samples = [last, .random(in: first...last, using: &random)].map {
        (RestorePoint.revision(Revision($0)), Int($0))
      }
      for (point, revision) in samples + [(.time(time), cluster.revision(at: time) ?? 0)] {
        try require(
          restore(point, of: cluster.branch) == cluster.history[revision].contents,
          "\(point) differs from the model")
      }
    }
  }
}
