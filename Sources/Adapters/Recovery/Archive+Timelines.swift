package import KeelsonArchive
internal import KeelsonEnvironment
package import KeelsonPrimitives

extension Archive {
  /// The number of timelines that a message names.
  private static let namedTimelinesMax = 3

  /// Names the timelines that have changes from before a timeline, as after a restore. Nil if there
  /// are none.
  /// - Parameter start: the start of the period of interest, or `latest` if it has none.
  package func earlierTimelines(than own: TimelineID, since start: RestorePoint) throws -> String? {
    guard try target.directories().contains(where: { TimelineID($0) ?? own != own }) else {
      return nil
    }
    let all = try catalogs()
    let first = all.first { $0.timeline == own }?.backups.first
    if let first, start.isReached(by: first.position.revision, first.time) { return nil }

    let earlier = all.compactMap { catalog -> String? in
      let ranges = catalog.ranges
      guard catalog.timeline != own, let base = ranges.first?.base, let last = ranges.last,
        first.map({ base.time < $0.time }) ?? true, start.precedes(last.end.revision, last.endTime)
      else { return nil }
      return "--timeline \(catalog.timeline) (\(base.time.text) to \(last.endTime.text))"
    }
    if earlier.isEmpty { return nil }

    let since = first.map { " from before \($0.time.text)" } ?? ""
    return "the changes\(since) are in an earlier timeline, as after a restore. To read them, add "
      + earlier.suffix(Self.namedTimelinesMax).reversed().joined(separator: " or ")
  }
}

extension RestorePoint {
  /// Whether a history that begins with a state has all changes after this point.
  fileprivate func isReached(by revision: Revision, _ time: WallTime) -> Bool {
    switch self {
    case .latest: false
    case .revision(let start): revision <= start
    case .time(let start): time <= start
    }
  }

  /// Whether a history that ends with a state has the state of this point, or a later one.
  fileprivate func precedes(_ revision: Revision, _ time: WallTime) -> Bool {
    switch self {
    case .latest: true
    case .revision(let start): start <= revision
    case .time(let start): start <= time
    }
  }
}
