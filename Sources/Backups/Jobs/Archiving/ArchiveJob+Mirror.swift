internal import KeelsonMember
package import KeelsonArchive
internal import KeelsonEnvironment
package import KeelsonMVCC
internal import KeelsonPrimitives
internal import Synchronization

extension Store {
  /// Nil unless the store is a mirror's copy. A state that cannot be decoded has seen nothing.
  package func mirrorState() throws -> MirrorState? {
    guard isMirrorCopy else { return nil }
    return try currentValue(of: MirrorKeys.state).map { MirrorState($0) ?? MirrorState() }
  }

  fileprivate func currentValue(of key: Bytes) throws -> Bytes? {
    try range(RangeOperation(KeyRange(key))).records.first?.value
  }
}

extension ArchiveJob {
  /// What was last marked in the target.
  struct MarkedPeriods: Equatable {
    let timeline: TimelineID
    let epoch: Int
    let periods: [UnseenPeriod]
  }

  /// Marks the periods that a mirror did not see. It precedes each upload, so that the target never
  /// offers such a period.
  /// - Parameter always: whether to look at the target even if the periods are unchanged.
  func markUnseenPeriods(in timeline: TimelineID, always: Bool = false) throws {
    try markedPeriods.withLock { marked in
      guard let mirror = try member.store.mirrorState() else {
        return try endOpenPeriods(in: timeline)
      }
      let ended = try member.store.currentValue(of: MirrorKeys.periods)
      let wanted = MarkedPeriods(
        timeline: timeline, epoch: state.withLock { $0.epoch },
        periods: mirror.periods(ended, at: now))
      guard always || wanted != marked else { return }

      // A request that fails may still have written its mark.
      marked = nil
      mayHaveOpenPeriod.store(true, ordering: .relaxed)
      try archive().publish(wanted.periods, seen: mirror.seen, in: timeline)
      marked = wanted
    }
  }

  /// A former copy has no mirror to end its last period, which would hide all of its later backups.
  private func endOpenPeriods(in timeline: TimelineID) throws {
    guard mayHaveOpenPeriod.load(ordering: .relaxed),
      try member.store.currentValue(of: MirrorKeys.state) == nil
    else { return }

    try archive().publish([], seen: .init(member.store.currentRevision, at: now), in: timeline)
    mayHaveOpenPeriod.store(false, ordering: .relaxed)
  }
}
