internal import KeelsonEnvironment
public import KeelsonPrimitives

/// The part of a timeline that a catalog describes.
public enum CatalogScope: Hashable, Sendable {
  case all
  /// The few full backups around a point, with their segments.
  case near(RestorePoint)
  /// The first full backup, and so many of the newest with their segments: enough to tell where a
  /// timeline starts and ends. If one of these backups is unusable, it is the whole timeline.
  case firstAndNewest(Int)
  /// So many of the newest full backups, with their segments.
  case newest(Int)
  /// The full backup with an ID, and all later segments.
  case backup(String)

  /// The least that tells where a timeline starts and ends.
  public static let ends = CatalogScope.firstAndNewest(1)

  fileprivate var hasFirst: Bool { if case .firstAndNewest = self { true } else { false } }

  fileprivate typealias Name = (id: String, seconds: Int64, revision: Revision)

  /// Selects among full backups by their names alone.
  fileprivate func select(_ all: [Name]) -> ArraySlice<Name> {
    // The older ones stand in for a damaged backup, and the newer ones show a gap.
    func around(_ index: Int?) -> ArraySlice<Name> { all.prefix((index ?? -1) + 3).suffix(5) }
    switch self {
    case .all: return all[...]
    case .newest(let count), .firstAndNewest(let count): return all.suffix(count)
    case .backup(let id): return all.drop { $0.id != id }.prefix(2)
    case .near(.latest): return all.suffix(3)
    case .near(.revision(let revision)): return around(all.lastIndex { $0.revision < revision })
    case .near(.time(let time)): return around(all.lastIndex { $0.seconds <= time.seconds })
    }
  }
}

extension Archive {
  /// Returns the catalogs of all timelines that have objects, by the time of their newest data.
  public func catalogs(_ scope: CatalogScope = .all) throws -> [TimelineCatalog] {
    let catalogs = try target.directories().compactMap(TimelineID.init).map {
      try catalog(of: $0, scope)
    }
    return catalogs.filter { !$0.isEmpty }
      .map { ($0.ranges.last?.endTime.nanoseconds ?? 0, $0) }.sorted { $0.0 < $1.0 }.map(\.1)
  }

  /// Returns the catalog of a timeline, or of all timelines. Throws if there is none.
  public func catalogs(only timeline: TimelineID?, _ scope: CatalogScope = .all) throws
    -> [TimelineCatalog]
  {
    let all =
      try timeline.map { [try catalog(of: $0, scope)].filter { !$0.isEmpty } } ?? catalogs(scope)
    if !all.isEmpty { return all }
    if scope != .all { return try catalogs(only: timeline) }
    throw BackupFailure(
      description: "\(target) has no backups\(timeline.map { " of the timeline \($0)" } ?? "")",
      kind: .notFound)
  }

  /// Lists a timeline, and reads its manifests.
  /// - Parameter previous: an earlier catalog, whose unchanged manifests are not read again.
  public func catalog(
    of timeline: TimelineID, _ scope: CatalogScope = .all, previous: TimelineCatalog? = nil
  ) throws -> TimelineCatalog {
    let catalog = try listing(of: timeline, scope, previous: previous).excludingBad()
    guard scope.hasFirst, !catalog.damaged.isEmpty || catalog.marks.contains(.shared) else {
      return catalog
    }
    return try self.catalog(of: timeline, .all, previous: catalog)
  }

  /// Returns a catalog that shows at least the end of a timeline, and its key.
  package func recentCatalog(of timeline: TimelineID) throws -> TimelineCatalog {
    let recent = try catalog(of: timeline, .near(.latest))
    return recent.keyID == nil ? try catalog(of: timeline, previous: recent) : recent
  }

  /// Like `catalog`, but objects that are marked as bad count as usable.
  func listing(of timeline: TimelineID, _ scope: CatalogScope, previous: TimelineCatalog?) throws
    -> TimelineCatalog
  {
    var catalog = TimelineCatalog(timeline: timeline)
    // It is read first, so that the listings have all that it refers to.
    let recordedEnd = try recordedEnd(of: timeline)
    let objects = try target.list(BackupManifest.directory(of: timeline))
    catalog.backupObjects = Dictionary(objects.map { ($0.name, $0) }) { first, _ in first }
    func ids(_ ending: String) -> [String] {
      catalog.backupObjects.keys.filter { $0.hasSuffix(ending) }.map {
        String($0.dropLast(ending.count))
      }
    }
    let known = Dictionary((previous?.backups ?? []).map { ($0.id, $0) }) { first, _ in first }
    let names = ids(".json").compactMap { id -> CatalogScope.Name? in
      if let backup = known[id] { return (id, backup.time.seconds, backup.position.revision) }
      return BackupManifest.parse(id: id).map { (id, $0.seconds, $0.revision) }
    }.sorted { ($0.revision, $0.id) < ($1.revision, $1.id) }
    catalog.unfinished = ids(".data").filter { catalog.backupObjects[$0 + ".json"] == nil }.sorted()

    let selected = scope.select(names)
    var unread: [CatalogScope.Name] = []
    let first = names[..<selected.startIndex].prefix(scope.hasFirst ? 1 : 0)
    for name in first + selected {
      let isUnchanged = [name.id + ".json", name.id + ".data"].allSatisfy {
        catalog.backupObjects[$0] == previous?.backupObjects[$0]
      }
      if isUnchanged, let backup = known[name.id] {
        catalog.backups.append(backup)
      } else {
        unread.append(name)
      }
    }
    try readManifests(unread, into: &catalog)

    var (start, end): (Revision?, Revision?) = ((selected.first ?? names.last)?.revision, nil)
    if scope == .all { start = nil }
    if case .near = scope, selected.endIndex < names.count { end = selected.last?.revision }
    catalog.segments = try target.list(
      ArchiveSegment.directory(of: timeline), after: start.map(ArchiveSegment.padded) ?? "",
      until: end.map { ArchiveSegment.padded($0) + "~" }
    ).compactMap(ArchiveSegment.init).sorted { $0.precedes($1) }
    let listed = catalog.segments.map(\.end.revision) + names.map(\.revision)
    if let recordedEnd, end == nil, listed.allSatisfy({ $0 < recordedEnd }) {
      catalog.unlistedEnd = recordedEnd
    }
    catalog.drills = try target.list(DrillRecord.directory(of: timeline)).compactMap(
      DrillRecord.init
    )
    .sorted { $0.seconds < $1.seconds }

    // A prune writes its marks first, so listing them last explains every object that it has deleted.
    let marks = Set(
      try target.list(ArchiveMark.directory(of: timeline)).compactMap(ArchiveMark.init))
    catalog.marks = marks
    catalog.damaged.removeAll { $0.failure.kind == .notFound && marks.contains(.deleted($0.id)) }
    for case .wrong(let first, let last) in marks {
      func isWrong(_ segment: ArchiveSegment) -> Bool {
        first < segment.end.revision && segment.end.revision <= last
      }
      catalog.badSegments += catalog.segments.filter(isWrong)
      catalog.segments.removeAll(where: isWrong)
    }
    if marks.contains(.shared) {
      catalog.backups.removeAll { marks.contains(.withdrawn($0.dataFileName)) }
      catalog.segments.removeAll { marks.contains(.withdrawn($0.fileName)) }
    }
    return catalog
  }

  private func readManifests(_ names: [CatalogScope.Name], into catalog: inout TimelineCatalog)
    throws
  {
    let directory = BackupManifest.directory(of: catalog.timeline)
    let contents = concurrently(names.map(\.id)) { [target] in
      try target.read("\(directory)/\($0).json", 0..<Int64(ArchiveLimits.manifestBytes))
    }
    for (name, content) in zip(names, contents) {
      var decoded: BackupManifest?
      do {
        let backup = try BackupManifest(content.get(), id: name.id, in: catalog.timeline)
        decoded = backup
        // A listing may be incomplete, so ask for the last byte before calling it lost.
        if catalog.backupObjects[backup.dataFileName]?.byteCount ?? 0 < backup.storedBytes,
          try target.read(backup.dataName, backup.storedBytes - 1..<backup.storedBytes).isEmpty
        {
          throw BackupFailure.damaged(backup.dataName, "it is truncated")
        }
        catalog.backups.append(backup)
      } catch let failure as BackupFailure where failure.isLoss {
        catalog.damaged.append(
          DamagedBackup(id: name.id, revision: name.revision, failure: failure, manifest: decoded))
      }
    }
    catalog.backups.sort {
      ($0.position.revision, $0.position.index, $0.time) < (
        $1.position.revision, $1.position.index, $1.time
      )
    }
  }
}
