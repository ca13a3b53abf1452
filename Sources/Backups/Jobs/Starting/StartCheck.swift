package import KeelsonArchive
package import KeelsonEnvironment
package import KeelsonMember
package import KeelsonPrimitives

/// Keeps a member from starting a history that lacks writes which its backups have.
///
/// `--new-store` overrides it, but only once: a timeline has a mark while its store runs with that
/// flag, and the flag does not give up a marked timeline. A start without the flag removes the mark.
package struct StartCheck {
  package enum Objection: Equatable, Sendable {
    /// The backups reach further than the member.
    case newerBackups(Backups)
    /// The same, and `--new-store` was already set when they were taken.
    case spentFlag(Backups)
    /// The target cannot be listed, for this reason.
    case unknown(String)
  }

  package struct Backups: Equatable, Sendable {
    package var timeline: TimelineID
    /// The end of what can be restored, unless all full backups are unusable.
    package var revision: Revision?
    package var time: WallTime?
    package var hasOtherTimelines: Bool
  }

  private let archive: Archive
  private let hasNewStoreFlag: Bool

  package init(_ target: any BackupTarget, hasNewStoreFlag: Bool) {
    archive = Archive(target, keys: ArchiveKeys())
    self.hasNewStoreFlag = hasNewStoreFlag
  }

  /// Decides for a member without data that has found no cluster to join.
  package func objectionToEmptyStore() -> Objection? {
    objection { try archive.catalogs(.near(.latest)).last }
  }

  /// Decides for `--force-new-cluster`.
  /// - Parameter branch: the value of `ArchiveBranch.key` in the survivor's store.
  package func objection(toForcing survivor: Survivor, branch: Bytes?) -> Objection? {
    guard let own = survivor.timeline else { return nil }
    return objection {
      let catalog = try archive.recentCatalog(of: ArchiveBranch.timeline(of: own, value: branch))
      if let newest = try archive.catalogs(.near(.latest)).last,
        newest.timeline != catalog.timeline, Self.hasReplaced(newest, survivor)
      {
        return newest
      }
      return Self.isAhead(catalog, of: survivor) ? catalog : nil
    }
  }

  /// Whether the store has gone on without the survivor in another timeline, after a restore or an
  /// earlier forced start. Both raise the revision, which an empty store does not.
  private static func hasReplaced(_ catalog: TimelineCatalog, _ survivor: Survivor) -> Bool {
    guard let range = catalog.ranges.last, let time = survivor.lastWriteTime else { return false }
    return range.endTime > time && range.end.revision > survivor.revision
  }

  /// The survivor's last revision is known only after its log has been replayed, which cannot be undone.
  private static func isAhead(_ catalog: TimelineCatalog, of survivor: Survivor) -> Bool {
    // An index alone proves nothing, because an election adds an entry too.
    let ends = catalog.backups.map(\.position) + catalog.segments.map(\.end)
    if ends.contains(where: { $0.index > survivor.lastIndex && $0.revision > survivor.revision }) {
      return true
    }

    // Times also show changes of users, and writes that have replaced a former leader's last entries.
    let newest = catalog.segments.max { $0.end.index < $1.end.index }
    guard let time = newest?.time, let lastWriteTime = survivor.lastWriteTime else { return false }
    return time > lastWriteTime
  }

  private func objection(to findNewer: () throws -> TimelineCatalog?) -> Objection? {
    do {
      guard let catalog = try findNewer() else { return nil }
      let range = catalog.ranges.last
      let timelines = try archive.target.directories().compactMap(TimelineID.init)
      let backups = Backups(
        timeline: catalog.timeline, revision: range?.end.revision, time: range?.endTime,
        hasOtherTimelines: timelines.count > 1)

      if hasNewStoreFlag { return catalog.marks.contains(.newStore) ? .spentFlag(backups) : nil }
      try? archive.setNewStoreMark(false, in: catalog)
      return .newerBackups(backups)
    } catch {
      return hasNewStoreFlag ? nil : .unknown("\(error)")
    }
  }
}

extension Archive {
  func setNewStoreMark(_ isSet: Bool, in catalog: TimelineCatalog) throws {
    if catalog.marks.contains(.newStore) == isSet { return }
    if isSet { return try add([.newStore], to: catalog.timeline) }
    try delete([ArchiveMark.newStore.name(in: catalog.timeline)])
  }
}
