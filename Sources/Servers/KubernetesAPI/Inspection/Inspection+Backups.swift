internal import DequeModule
internal import KeelsonAPIMachinery
internal import KeelsonArchive
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonSnapshotFile
internal import KeelsonStoredObjects

/// The history that the store has compacted, from the member's backup target. Reads wait for the
/// target, so they run on the `ApplyExecutor`.
extension Inspection {
  /// Returns the value of `before` with which the backups continue the store's history, unless
  /// there are none or the request does not need them.
  func backupsBefore(_ compacted: Revision) throws(APIError) -> Value? {
    guard compacted != .zero, try sinceRevision() == nil, (try? context.options.archive()) != nil
    else { return nil }
    return .integer(compacted.next.rawValue)
  }

  /// Returns a page of the timeline, or of the versions of the object with a key.
  /// - Parameter first: the oldest revision of that object that the user may see.
  func historyInBackups(of object: (key: Bytes, type: ResourceType)?, from first: Revision = .zero)
    throws(APIError) -> Value
  {
    do {
      let (archive, own) = try context.openBackups()
      guard let own else { throw APIError.unavailable("the store has no timeline yet") }
      let catalog = try requestedCatalog(in: archive) ?? archive.catalog(of: own)
      let page =
        if let (key, type) = object {
          try versions(of: key, type, from: first, in: archive, catalog)
        } else {
          try timeline(in: archive, catalog)
        }

      let start = try sinceTime().map(RestorePoint.time) ?? .latest
      guard page["before"] == nil, query["revision"] == nil,
        let earlier = try archive.earlierTimelines(than: catalog.timeline, since: start)
      else { return page }
      // The revisions before this timeline are no gap in it. A restore has skipped most of them.
      let note = Value.string(ByteString(earlier))
      return page.with("earlierTimelines", note)
        .with("gap", page["isInterrupted"] == nil ? note : page["gap"])
    } catch {
      throw error as? APIError ?? .internalError("the backups cannot be read: \(error)")
    }
  }

  /// Returns the catalog of the parameter `timeline`, if there is one.
  private func requestedCatalog(in archive: Archive) throws -> TimelineCatalog? {
    guard let text = query["timeline"], !text.isEmpty else { return nil }
    guard let timeline = TimelineID(String(text)) else {
      throw APIError.badRequest("timeline must be 16 hexadecimal digits")
    }
    // Today's roles say nothing about who owned a namespace in another timeline, or in another cluster.
    guard mayListEverything() else {
      throw APIError(403, "Forbidden", "only a user who may list everything may choose a timeline")
    }

    let catalog = try archive.catalog(of: timeline)
    if catalog.isEmpty {
      throw APIError(404, "NotFound", "the backup target has no timeline \(text)")
    }
    return catalog
  }

  /// The newest revision that the request asks for. A chosen timeline has its own end.
  private func newestRevision(in catalog: TimelineCatalog) throws(APIError) -> Revision {
    guard query["timeline"]?.isEmpty == false else { return try newestRevision() }
    let end = catalog.ranges.last?.end.revision ?? .zero
    return try revision("before").map { min(end, Revision($0.rawValue - 1)) } ?? end
  }

  /// A run of transactions that was read from segments.
  private struct ArchivedEntries {
    /// Newest first.
    var entries: [TimelineEntry] = []
    /// The revision at which the next page starts, unless the history ends here.
    var next: Revision?
    var gap: Value?
    /// True if the gap lies within the backups, and not before them.
    var isInterrupted: Value?
  }

  private func timeline(in archive: Archive, _ catalog: TimelineCatalog) throws -> Value {
    // Counting reads a full backup for each page, and most of its entries are then left out.
    let counts = controllerWork == .count
    let wanted = counts ? KubernetesLimits.inspectedChanges : KubernetesLimits.inspectionItems
    let limit = counts ? KubernetesLimits.inspectedChanges : KubernetesLimits.timelineChanges
    var found = try entries(in: archive, catalog, wanted: wanted, fromSegmentMax: limit)
    if counts || hasTraits {
      try reclassify(&found.entries, in: archive, catalog)
    }

    var page = emptyPage
    for entry in found.entries {
      guard page.items.count < KubernetesLimits.timelineChanges else {
        return page.value.with("before", .integer(entry.revision.next.rawValue))
          .with("gap", found.gap).with("isInterrupted", found.isInterrupted)
      }
      page.append(entry)
    }
    return page.value.with("before", found.next.map { .integer($0.next.rawValue) })
      .with("gap", found.gap).with("isInterrupted", found.isInterrupted)
  }

  /// Reads segments from the newest to the oldest, and no full backup.
  private func entries(
    in archive: Archive, _ catalog: TimelineCatalog, wanted: Int, fromSegmentMax: Int
  ) throws -> ArchivedEntries {
    let since = try sinceTime() ?? WallTime(nanoseconds: 0)
    let until = try time("until") ?? WallTime(nanoseconds: .max)
    var last = try newestRevision(in: catalog)
    // A segment has the time of its last revision, so the first later one may start in the period.
    if let later = catalog.segments.first(where: { $0.time > until }) {
      last = min(last, later.end.revision)
    }

    var result = ArchivedEntries()
    // Each page lists the target again, so it gets more time than one from the store.
    let deadline = ContinuousClock.now + .seconds(5)
    while .now < deadline, result.entries.count < wanted, result.gap == nil {
      // Of segments that overlap, the one that starts last is the shortest.
      let earlier = catalog.segments.filter { $0.start.revision < min(last, $0.end.revision) }
      guard let end = earlier.map({ min(last, $0.end.revision) }).max(),
        let segment = earlier.last(where: { $0.end.revision >= end })
      else {
        result.gap = try gapAtStart(of: catalog, through: last)
        if result.gap != nil, catalog.backups.first?.position.revision ?? last < last {
          result.isInterrupted = true
        }
        return result
      }
      result.gap = Self.gap(after: end, through: last)
      if result.gap != nil { result.isInterrupted = true }
      if segment.time < since { return result }

      var found = Deque<TimelineEntry>()
      var events: [WatchEvent] = []
      var stamp = Value.null
      var next = segment.start.revision
      func endTransaction() throws {
        if let entry = try entry(events, stamp) { found.append(entry) }
        events = []
        if found.count > fromSegmentMax {
          next = found.removeFirst().revision
        }
      }
      try archive.forEachRecord(in: segment, of: catalog.timeline) { stored, time in
        let revision = stored.revision.main
        guard revision <= last, time >= since, time <= until, isWanted(stored.author) else {
          return
        }
        if events.first?.revision.main != revision {
          try endTransaction()
          stamp = Self.stamp(revision, .nanoseconds(time.nanoseconds), stored.author)
        }
        let record = try Record.decode(revision: stored.revision, stored: stored.stored)
        events.append(WatchEvent(record: record, previous: nil))
      }
      try endTransaction()
      result.entries += found.reversed()
      last = next
    }
    result.next = last
    return result
  }

  /// Classifies changes again with the states before them, which segments lack.
  ///
  /// A change that no full backup leads to stays as it is, and so counts as a person's if in doubt.
  private func reclassify(
    _ entries: inout [TimelineEntry], in archive: Archive, _ catalog: TimelineCatalog
  ) throws {
    var positions: [Bytes: [Revision: (entry: Int, change: Int)]] = [:]
    for (index, entry) in entries.enumerated() {
      for (offset, change) in entry.changes.enumerated() {
        positions[change.key, default: [:]][change.revision] = (index, offset)
      }
    }
    guard let oldest = entries.last?.revision, let newest = entries.first?.revision,
      let base = catalog.backups.last(where: { $0.position.revision < oldest })
        ?? catalog.backups.first
    else { return }

    let plan = catalog.chain(from: base).stopping(at: .revision(newest))
    var latest: [Bytes: Record] = [:]
    _ = try BackupHistory(plan, in: archive).forEachVersion(of: Array(positions.keys)) { version in
      let key = version.record.key
      let event = WatchEvent(record: Record(version), previous: latest[key])
      latest[key] = event.record.isTombstone ? nil : event.record

      guard let (entry, change) = positions[key]?[version.record.modRevision] else { return }
      classify(&entries[entry].changes[change], event, by: version.author)
    }
  }

  /// Reads one full backup and its segments. Returns versions newest first, or with `revision` one change.
  private func versions(
    of key: Bytes, _ type: ResourceType, from first: Revision, in archive: Archive,
    _ catalog: TimelineCatalog
  ) throws -> Value {
    let wanted = try revision("revision")
    let last = try wanted ?? newestRevision(in: catalog)
    guard
      let base = catalog.backups.last(where: { $0.position.revision < last })
        ?? catalog.backups.first
    else { throw APIError(404, "NotFound", "the backup target has no full backup of this store") }
    let (plan, start) = (
      catalog.chain(from: base).stopping(at: .revision(last)), base.position.revision
    )

    var (found, bytes) = (Deque<RecordVersion>(), 0)
    // The earlier backup has the times of the versions in this one, so continue at the newest of them.
    var (next, inBase) = (start < last && start >= first ? start : nil, RecordVersion?.none)
    _ = try BackupHistory(plan, in: archive).forEachVersion(of: [key]) { version in
      let revision = version.record.modRevision
      if revision > last || revision < first { return }
      if revision <= start, start < last {
        (next, inBase) = (revision, version)
        return
      }
      found.append(version)
      bytes += version.record.value.count
      while found.count > 2,
        found.count > KubernetesLimits.inspectionItems || bytes > KubernetesLimits.inspectionBytes
      {
        let dropped = found.removeFirst().record
        (next, bytes) = (dropped.modRevision, bytes - dropped.value.count)
      }
    }

    func stamp(_ version: RecordVersion) -> Value {
      Self.stamp(version.record.modRevision, version.time, version.author)
    }
    guard let wanted else {
      let items = try found.reversed().map { try item(Record($0), type, stamp($0)) }
      return Value.object(["items": .array(items)])
        .with("before", next.map { .integer($0.next.rawValue) })
        .with("gap", Self.gap(after: plan.end.revision, through: last))
        .with("isInterrupted", plan.end.revision < last ? .some(true) : .none)
    }
    guard let version = found.popLast(), version.record.modRevision == wanted else {
      throw APIError(404, "NotFound", "the backups have no such version")
    }
    let previous = found.last ?? inBase
    return try change(
      type, from: previous.map(Record.init), to: Record(version), stamp(version),
      lacksPrevious: previous == nil && version.number != 1)
  }

  /// Returns a warning if the requested period begins before the oldest segment.
  private func gapAtStart(of catalog: TimelineCatalog, through last: Revision) throws -> Value? {
    guard let since = try sinceTime() else { return nil }
    let isCovered = catalog.backups.contains { $0.position.revision >= last && $0.time < since }
    return isCovered ? nil : Self.gap(after: Revision(1), through: last)
  }

  private static func gap(after end: Revision, through last: Revision) -> Value? {
    end < last ? .string("the backups lack the revisions \(end.next) to \(last)") : nil
  }
}

extension Record {
  fileprivate init(_ version: RecordVersion) {
    let (stored, revision) = (version.record, SubRevision(main: version.record.modRevision, sub: 0))
    self =
      version.number == 0
      ? .makeTombstone(revision: revision, key: stored.key, previous: nil)
      : .make(
        revision: revision, createRevision: .zero, version: version.number, lease: .none,
        key: stored.key, value: stored.value, previous: nil)
  }
}
