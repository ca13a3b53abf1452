import KeelsonArchive
import KeelsonEnvironment
import KeelsonPrimitives

/// Restores from a target with several timelines.
extension ArchiveSimulation {
  /// Starts a new timeline as `--force-new-cluster` does, lets its start expire, and restores without naming one.
  func forceNewTimeline() throws {
    settle()
    var times = [time.wallTime.earlier(by: .seconds(600))]
    cluster.timeline = TimelineID(rawValue: cluster.timeline.rawValue + 1)
    for member in cluster.members { try member.restart() }
    cluster.elect(cluster.leadership.member)
    for _ in 0..<8 {
      times.append(time.wallTime)
      try pass(minutes: intervalMinutes + 1, ticks: 1)
    }
    settle()
    times.append(WallTime(nanoseconds: time.wallTime.nanoseconds + 60_000_000_000))

    let (archive, ranges) = (try cluster.archive(), try catalog().ranges)
    try require(archive.catalogs().count == 2, "the old timeline is gone")
    for time in times {
      let isListed = ranges.contains { $0.base.time <= time && time <= $0.endTime }
      let found = try? Contents(at: .time(time), of: nil, in: archive)
      let wanted = isListed ? cluster.revision(at: time).map { cluster.history[$0].contents } : nil
      try require(found == wanted, "\(time.text) is not restored as it is listed")
    }
    try require((try? archive.plan(to: .latest)) == nil, "a restore guesses the timeline")
    target.objects = target.objects.filter { $0.key.hasPrefix("\(cluster.branch)") }
  }
}
