internal import Environment
internal import Member
public import Primitives
internal import Synchronization

/// The backups in a target: for each timeline, full backups and the segments of changes between them (ADR 19).
public struct Archive: Sendable {
  public let target: any BackupTarget
  public let keys: ArchiveKeys

  /// The number of concurrent requests for small objects.
  private static let parallelism = 8

  public init(_ target: any BackupTarget, keys: ArchiveKeys) {
    self.target = target
    self.keys = keys
  }

  /// Makes names unique, so that no write depends on the storage's support for conditions.
  static func randomSuffix() -> String { String(UInt32.random(in: 1 << 28 ... .max), radix: 16) }

  /// Returns the catalogs of all timelines that have objects, by the time of their newest data.
  public func catalogs() throws -> [TimelineCatalog] {
    let catalogs = try target.directories().compactMap(TimelineID.init).map { try catalog(of: $0) }
    func time(_ catalog: TimelineCatalog) -> WallTime {
      catalog.newestChain?.endTime ?? WallTime(nanoseconds: 0)
    }
    return catalogs.filter { !$0.isEmpty }.map { (time($0), $0) }.sorted { $0.0 < $1.0 }.map(\.1)
  }

  /// Lists a timeline, and reads its manifests.
  /// - Parameter segments: which segments to list.
  /// - Parameter known: manifests that need not be read again.
  public func catalog(
    of timeline: TimelineID, segments: SegmentSelection = .all, known: [BackupManifest] = []
  ) throws -> TimelineCatalog {
    var catalog = TimelineCatalog(timeline: timeline)
    let directory = BackupManifest.directory(of: timeline)
    let names = try target.list(directory, after: "").map(\.name)
    func ids(_ ending: String) -> Set<String> {
      Set(names.filter { $0.hasSuffix(ending) }.map { String($0.dropLast(ending.count)) })
        .filter { BackupManifest.parse(id: $0) != nil }
    }
    let listed = ids(".json")
    catalog.unfinished = ids(".data").subtracting(listed).sorted()
    catalog.backups = known.filter { $0.timeline == timeline && listed.contains($0.id) }
    let unread = listed.subtracting(catalog.backups.map(\.id)).sorted()
    let contents = Self.concurrently(unread) { [target] in
      try target.read("\(directory)/\($0).json", 0..<Int64(ArchiveLimits.manifestBytes))
    }
    for (id, content) in zip(unread, contents) {
      do {
        catalog.backups.append(try BackupManifest(content.get(), id: id, in: timeline))
      } catch let failure as BackupFailure where failure.kind != .other {
        // A manifest that is gone has just been pruned.
        if failure.kind == .damaged {
          catalog.damaged.append((BackupManifest.parse(id: id)?.revision ?? .zero, failure))
        }
      }
    }
    catalog.backups.sort {
      ($0.position.revision, $0.position.index, $0.time) < (
        $1.position.revision, $1.position.index, $1.time
      )
    }
    catalog.drills = try target.list(DrillRecord.directory(of: timeline), after: "").compactMap(
      DrillRecord.init
    )
    .sorted { $0.seconds < $1.seconds }
    if segments == .none { return catalog }
    let start =
      segments == .all
      ? nil : catalog.backups.last.map { ArchiveSegment.padded($0.position.revision) }
    catalog.segments = try target.list(ArchiveSegment.directory(of: timeline), after: start ?? "")
      .compactMap(ArchiveSegment.init)
      .sorted {
        ($0.start.revision, $0.start.index, $1.end.revision) < (
          $1.start.revision, $1.start.index, $0.end.revision
        )
      }
    return catalog
  }

  public enum SegmentSelection: Sendable {
    case all
    /// Those that end at or after the newest full backup.
    case newest
    case none
  }

  /// Plans a restore in the one timeline that has the point.
  ///
  /// If several do, it throws and lists them: the newest may be that of a test copy, or of a member that lost its disk.
  public func plan(
    to point: RestorePoint, in timeline: TimelineID? = nil, from backup: String? = nil
  ) throws -> RestorePlan {
    let all = try catalogs(only: timeline)
    let outcomes = all.map { catalog in
      (catalog, Result { () throws(BackupFailure) in try catalog.plan(to: point, from: backup) })
    }
    let candidates = outcomes.filter {
      if case .failure(let failure) = $0.1 { failure.kind != .notFound } else { true }
    }
    if candidates.count == 1 { return try candidates[0].1.get() }
    var reason = "several timelines match; choose one with --timeline"
    if candidates.isEmpty, case .failure(let failure) = outcomes[outcomes.count - 1].1 {
      reason = "\(failure). The target has"
    }
    throw BackupFailure(
      description: "\(reason):" + Self.describe(candidates.isEmpty ? all : candidates.map(\.0)))
  }

  /// Returns the catalog of a timeline, or of all timelines. Throws if there is none.
  public func catalogs(only timeline: TimelineID?) throws -> [TimelineCatalog] {
    let all = try timeline.map { [try catalog(of: $0)].filter { !$0.isEmpty } } ?? catalogs()
    if !all.isEmpty { return all }
    throw BackupFailure(
      description: "\(target) has no backups\(timeline.map { " of the timeline \($0)" } ?? "")",
      kind: .notFound)
  }

  /// Returns a line for each restorable range, each after a newline.
  public static func describe(_ catalogs: [TimelineCatalog]) -> String {
    catalogs.flatMap { catalog in
      let ranges = catalog.ranges.map(\.summary)
      return (ranges.isEmpty ? ["no usable full backup"] : ranges).map {
        "\n  timeline \(catalog.timeline): \($0)"
      }
    }.joined()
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
    var writer = try ArchiveObjectWriter(segment.name(in: timeline), keys: keys, to: buffer)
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
  static func concurrently<Item: Sendable, Output: Sendable>(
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
          // After an outage or a refusal, the remaining requests would fail too.
          guard case .failure(let error) = result, (error as? BackupFailure)?.kind != .notFound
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
