internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore

/// Evidence that another store, such as one on a copy of this disk, writes or wrote the same timeline.
struct Divergence {
  /// The file names of this store's objects from after the histories parted.
  fileprivate var ownObjects: [String] = []
  fileprivate var isMarked: Bool

  /// Compares a catalog with a store that has applied all writes from before the listing. Nil if they agree.
  /// - Parameter previous: a catalog that agreed.
  init?(_ catalog: TimelineCatalog, from store: Store, previous: TimelineCatalog? = nil) {
    let (current, applied) = (store.currentRevision, store.appliedIndex)
    func isForeign(_ position: ArchivePosition) -> Bool {
      position.revision > current || position.index > applied
        || store.position(at: position.revision, index: position.index).contradicts(position)
    }
    func isOwn(_ position: ArchivePosition) -> Bool {
      position.digest != 0 && !isForeign(position)
        && store.position(at: position.revision, index: position.index) == position
    }
    let agreed = Set(previous.map { $0.segments.map(\.end) + $0.backups.map(\.position) } ?? [])
    let segments = catalog.segments.filter { !agreed.contains($0.end) && isForeign($0.end) }
    let backups = catalog.backups.map(\.position).filter { !agreed.contains($0) && isForeign($0) }
    isMarked = catalog.marks.contains(.shared)
    guard let parted = (segments.map(\.end) + backups).map(\.revision).min() else {
      if isMarked { return }
      return nil
    }

    // The sources of the other store's merged segments are common history.
    let merged = Set(MergePlan(catalog) { _ in false }.replacements.flatMap(\.sources))
    let start = segments.first?.start.revision ?? parted
    ownObjects =
      catalog.segments.filter { $0.end.revision > start && !merged.contains($0) && isOwn($0.end) }
      .map(\.fileName)
      + catalog.backups.filter { $0.position.revision > parted && isOwn($0.position) }.map(
        \.dataFileName)
  }
}

extension ArchiveJob.Session {
  /// Moves the store to a new timeline in the archive, which ends the session.
  ///
  /// If both stores were archiving, nothing shows which is the original. The other one then has to leave too, so
  /// that neither prunes their common past.
  func leaveTimeline(_ divergence: Divergence, wasArchiving: Bool) throws {
    update { $0.isLeaving = true }
    let isShared = wasArchiving || divergence.isMarked || !divergence.ownObjects.isEmpty
    if isShared {
      try job.archive().add(divergence.ownObjects.map(ArchiveMark.withdrawn), to: timeline)
      try job.archive().add([.shared], to: timeline)
    }
    guard let own = job.member.timeline else { return }
    var write = TransactionOperation()
    write.success = [.put(PutOperation(key: ArchiveBranch.key, value: ArchiveBranch.fork(of: own)))]
    let now = job.now
    update { state in
      guard isShared else { return }
      state.status.counters.gaps += 1
      state.status.lastLossSeconds = now.seconds
    }
    defer { update { $0.reset(term: term, at: now) } }
    // A cleanup is accepted even if the store is full.
    guard job.member.commit(.cleanup(write), unless: { job.isStopping }) else { return }
    job.report(
      isShared ? .error : .warning,
      isShared
        ? "another store archives into this timeline, as after a disk was copied: both get new timelines"
        : "the archive has changes that this store lacks, as after a start from an old disk image: it gets a new timeline",
      ["old-timeline": timeline])
  }
}
