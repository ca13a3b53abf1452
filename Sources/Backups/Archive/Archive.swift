internal import KeelsonEnvironment
internal import KeelsonMember
public import KeelsonPrimitives
internal import Synchronization

/// The backups in a target: for each timeline, full backups and the segments of changes between them (ADR 19).
public struct Archive: Sendable {
  public let target: any BackupTarget
  public let keys: ArchiveKeys
  package var cache: DownloadCache?
  /// The number of concurrent requests for small objects.
  package var parallelism = 8
  /// The feature level of the store, if one of its members writes.
  package var level: FeatureLevel?
  /// A planted bug: a point that is in no range gives the last state of the oldest timeline.
  package var hasFallbackBug = false

  public init(_ target: any BackupTarget, keys: ArchiveKeys) {
    self.target = target
    self.keys = keys
  }

  /// Makes names unique, so that no write depends on the storage's support for conditions.
  static func randomSuffix() -> String { String(UInt32.random(in: 1 << 28 ... .max), radix: 16) }

  func read(_ name: String, _ range: Range<Int64>) throws -> Bytes {
    try cache?.read(name, range, from: target) ?? target.read(name, range)
  }

  /// Plans a restore to a point in one of the restorable ranges.
  ///
  /// Without `timeline`, it uses the only one that has not ended before the point. If there are several, it throws and
  /// lists them: the one that has the point may be that of a test copy, or of a member that lost its disk.
  /// - Parameter backup: the ID of the full backup to start from, which also selects its timeline.
  public func plan(
    to point: RestorePoint, in timeline: TimelineID? = nil, from backup: String? = nil
  ) throws -> RestorePlan {
    func known(_ plan: RestorePlan, in catalog: TimelineCatalog) throws -> RestorePlan {
      var plan = plan
      plan.isRequested = true
      plan.unseenPeriods = catalog.unseenPeriods
      try plan.checkIsKnown()
      return plan
    }

    // A listing takes a request for each thousand segments, so it widens only if that is needed.
    let nearby: [CatalogScope] = point == .latest ? [.newest(1), .near(point)] : [.near(point)]
    for scope in backup.map({ [.backup($0)] }) ?? nearby {
      let found = try catalogs(only: timeline, scope)
      if let catalog = try? Self.select(among: found, for: point, backup),
        let plan = try? catalog.plan(to: point, from: backup)
      {
        return try known(plan, in: catalog)
      }
    }

    let all = try catalogs(only: timeline)
    if PlantedBug.isPossible, hasFallbackBug, all.count > 1 { return try all[0].plan(to: .latest) }

    let catalog = try Self.select(among: all, for: point, backup)
    let found: RestorePlan
    do throws(BackupFailure) { found = try catalog.plan(to: point, from: backup) } catch {
      // This reader may succeed where the leader failed, and it verifies every object anyway.
      let marked = try listing(of: catalog.timeline, .all, previous: catalog)
      if let plan = try? marked.plan(to: point, from: backup) {
        if backup != nil { return try known(plan, in: marked) }
        throw BackupFailure(
          description: "\(error). To try the objects that the leader could not read,"
            + " give --backup \(plan.base.id) to 'backup restore' or 'backup export'")
      }
      guard error.kind == .notFound else { throw error }
      throw BackupFailure(description: "\(error). The target has:" + Self.describe(all))
    }
    return try known(found, in: catalog)
  }

  /// Returns the one timeline that a point can refer to, or the newest if all have ended before it.
  private static func select(
    among all: [TimelineCatalog], for point: RestorePoint, _ backup: String?
  ) throws -> TimelineCatalog {
    let candidates = all.filter { catalog in
      backup.map { catalog.backupObjects[$0 + ".json"] != nil } ?? !catalog.ends(before: point)
    }
    guard candidates.count <= 1 else {
      throw BackupFailure(
        description: "there are several timelines; choose one with --timeline:" + describe(all))
    }
    return candidates.first ?? all[all.count - 1]
  }

  /// Returns a line for each restorable range, each after a newline.
  public static func describe(_ catalogs: [TimelineCatalog]) -> String {
    catalogs.flatMap { catalog in
      let ranges = catalog.knownRanges.map(\.summary)
      let lines = (ranges.isEmpty ? ["no usable full backup"] : ranges).map {
        "\n  timeline \(catalog.timeline): \($0)"
      }
      guard let warning = freshStart(of: catalog, among: catalogs) else { return lines }
      return lines + ["\n    warning: \(warning)"]
    }.joined()
  }

  /// Warns of a later timeline that lacks an earlier one's data, as when a member has started on an empty disk.
  /// Users would take it for the newest state. A restore raises the revision, so it is not mistaken for such a start.
  package static func freshStart(of catalog: TimelineCatalog, among all: [TimelineCatalog])
    -> String?
  {
    func lostPredecessors(of later: TimelineCatalog) -> [TimelineCatalog] {
      guard let start = later.knownRanges.first?.start else { return [] }
      return all.filter { other in
        guard other.timeline != later.timeline, let end = other.knownRanges.last?.end else {
          return false
        }
        return end.time <= start.time && end.revision >= start.revision
      }
    }

    // After several empty starts, the data is in the last timeline that is not one of them.
    let earlier = lostPredecessors(of: catalog).last { lostPredecessors(of: $0).isEmpty }
    return earlier.map {
      "this timeline starts at no higher a revision than \($0.timeline) ended with, so it may be that of"
        + " an empty store that was started by mistake"
    }
  }

  /// Returns the stored bytes of a segment with encoded entries.
  public func seal(_ segment: ArchiveSegment, of timeline: TimelineID, entries: Bytes) throws
    -> Bytes
  {
    final class Buffer: TargetUpload {
      var bytes: Bytes = []
      func append(_ more: Bytes) { bytes += more }
      func complete() {}
    }
    let buffer = Buffer()
    var writer = try ArchiveObjectWriter(segment.name(in: timeline), in: self, to: buffer)
    try writer.finish(appending: entries)
    return buffer.bytes
  }

  /// Records a drill, and deletes the records before it.
  public func record(_ drill: DrillRecord, in catalog: TimelineCatalog) throws {
    let directory = DrillRecord.directory(of: catalog.timeline)
    try target.put("\(directory)/\(drill.fileName)", [])
    // A locked bucket may refuse, and the newest record counts.
    for old in catalog.drills { try? target.delete("\(directory)/\(old.fileName)") }
  }

  /// Runs a blocking request for each item on a few threads, because the latency of object storage dominates.
  func concurrently<Item: Sendable, Output: Sendable>(
    _ items: [Item], _ body: @escaping @Sendable (Item) throws -> Output
  ) -> [Result<Output, any Error>] {
    let state = Mutex(
      (next: 0, results: [Result<Output, any Error>?](repeating: nil, count: items.count)))
    let work: @Sendable () -> Void = {
      while true {
        let index = state.withLock { state in
          defer { state.next += 1 }
          return state.next
        }
        guard index < items.count else { return }
        let result = Result { try body(items[index]) }
        state.withLock { state in
          state.results[index] = result
          // In an outage, the remaining requests would fail too.
          guard case .failure(let error) = result, (error as? BackupFailure)?.isLoss != true
          else { return }
          for rest in items.indices.dropFirst(state.next) { state.results[rest] = result }
          state.next = items.count
        }
      }
    }
    let threads = items.prefix(parallelism).dropFirst().compactMap { _ in
      try? MemberThread("keelson-fetch", work)
    }
    work()
    for thread in threads { thread.join() }
    return state.withLock { $0.results.compactMap(\.self) }
  }
}
