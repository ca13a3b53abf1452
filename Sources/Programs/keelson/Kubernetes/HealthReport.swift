internal import Dispatch
internal import KeelsonArchive
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonEtcdAPI
internal import KeelsonJobs
internal import KeelsonMember
internal import KeelsonPrimitives
internal import Synchronization

/// A member's problems, the cluster's releases and the archive's restorable ranges, for the console.
///
/// Only the leader's job knows the archive, so this lists the target: on demand, in the background,
/// and for at most a twentieth of the time.
final class HealthReport: Sendable {
  private let member: Member
  private let health: MemberHealth
  private let jobs: BackgroundJobs
  /// `due` is nil while a listing runs.
  private let listing = Mutex<(result: Value, due: ContinuousClock.Instant?)>((.emptyObject, .now))
  /// The last survey of the members' releases, which each request renews for the next one.
  private let upgrade = Mutex<(result: Value?, isRunning: Bool)>((nil, false))

  init(_ member: Member, _ health: MemberHealth, _ jobs: BackgroundJobs) {
    (self.member, self.health, self.jobs) = (member, health, jobs)
  }

  var value: Value {
    let problems = health.problems(of: member).map(\.value)
    let archive = jobs.archive?.keylessArchive ?? jobs.local.archive
    return Value.object(["problems": .array(problems)]).with("archive", archive.map(listed))
      .with("upgrade", upgradeStatus())
  }

  /// The backups that `undo`, `recover` and `history` read.
  func readableArchive() throws -> Archive? {
    try jobs.archive?.readableArchive() ?? jobs.local.archive
  }

  func cluster() async -> Value { await ClusterReport(member: member).value() }

  private func upgradeStatus() -> Value? {
    let isRunning = upgrade.withLock { exchange(&$0.isRunning, with: true) }
    if !isRunning {
      member.upgrades.survey(finalizes: false) { status in
        // The console redraws when the report changes, and the summary has the time already.
        let result = try? Value(json: Bytes(status.json().utf8)).with("secondsLeft", nil)
        self.upgrade.withLock { $0 = (result, false) }
      }
    }
    return upgrade.withLock { $0.result }
  }

  private func listed(_ archive: Archive) -> Value {
    listing.withLock { listing in
      if let due = listing.due, due <= .now {
        listing.due = nil
        DispatchQueue.global().async { self.list(archive) }
      }
      return listing.result
    }
  }

  private func list(_ archive: Archive) {
    let start = ContinuousClock.now
    // The error may name the target or a key, which users of the API must not learn.
    let timelines = (try? archive.catalogs())?.map(describe)
    let result = Value.object(
      timelines.map { ["timelines": .array($0)] } ?? ["error": "the backup target cannot be listed"]
    )
    .with("local", jobs.archive == nil ? .bool(true) : nil)
    listing.withLock { $0 = (result, .now + max(.seconds(5), (.now - start) * 20)) }
  }

  private func describe(_ catalog: TimelineCatalog) -> Value {
    let ranges = catalog.ranges.map {
      Value.object([
        "from": .string(ByteString($0.base.time.text)), "to": .string(ByteString($0.endTime.text)),
      ])
    }
    let drills = catalog.drills.map {
      Value.object(["passed": .bool($0.hasPassed), "time": .string(Timestamp.text($0.seconds))])
    }
    return .object([
      "backups": .array(catalog.backups.map { .string(ByteString($0.time.text)) }),
      "current": .bool(catalog.timeline == member.timeline),
      "drills": .array(drills), "id": .string("\(catalog.timeline)"), "ranges": .array(ranges),
    ])
  }
}
