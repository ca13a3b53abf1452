internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

extension UpgradeCoordinator {
  static let surveyTimeout = Duration.seconds(3)

  /// Asks every member for its release. `completion` is called on any thread, and must not block.
  /// - Parameter finalizes: whether to ask the leader for a step of the finalization.
  package func survey(finalizes: Bool, completion: @escaping @Sendable (UpgradeStatus) -> Void) {
    let members = shared.cluster.withLock { $0.members }
    let rows = Mutex<[UpgradeStatus.Row]>([])

    @Sendable func finish(with rows: [UpgradeStatus.Row]) {
      let level = shared.cluster.withLock { $0.level }
      let sorted = rows.sorted { ($0.member.name, $0.member.id) < ($1.member.name, $1.member.id) }
      completion(UpgradeStatus(level: level, isHeld: isHeld, rows: sorted))
    }

    if members.isEmpty { return finish(with: []) }
    for member in members {
      ask(member, finalizes: finalizes) { row in
        let all = rows.withLock { rows in
          rows.append(row)
          return rows
        }
        if all.count == members.count { finish(with: all) }
      }
    }
  }

  private func ask(
    _ member: ClusterMember, finalizes: Bool,
    completion: @escaping @Sendable (UpgradeStatus.Row) -> Void
  ) {
    if member.id == shared.id {
      return completion(
        .init(member: member, report: report(finalizes: finalizes)))
    }
    guard let messenger = shared.peers else { return completion(.init(member: member)) }

    let version = messenger.peers.first { $0.member == member.id }?.version
    messenger.call(member.id, .release, [finalizes ? 1 : 0], timeout: Self.surveyTimeout) {
      result in
      let report = (try? result.get()).flatMap { ReleaseReport(encoded: $0) }
      completion(.init(member: member, report: report, version: version))
    }
  }
}
