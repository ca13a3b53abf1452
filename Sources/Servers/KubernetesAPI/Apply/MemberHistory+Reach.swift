internal import KeelsonEnvironment
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

extension MemberHistory {
  func reach() -> HistoryReach { store.context.member.reach() }
}

extension Member {
  /// Returns how far back the store's history reaches, and why. May block.
  func reach() -> HistoryReach {
    let start = historyStart
    let reach = HistoryReach(
      oldest: start.revision, seconds: start.time?.seconds, causeName: start.cause.rawValue)
    let found = try? store.range(RangeOperation(KeyRange(HistoryReach.apiServerKey)))
    return reach.attributed(byAPIServerKey: found?.records.first.map { StoredRecord($0) })
  }
}
