internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import Synchronization

extension ReplicaThread {
  /// Logs the loss or the change of the leader.
  func reportLeader(_ now: MonotonicTime) {
    let change = leaderWatch.look(replica.leader, hasMajority: reachesMajority, at: now)
    guard let change, !isRemoved, !shared.isStopping.load(ordering: .relaxed) else { return }
    shared.configuration.log(notice(of: change))
  }

  /// The voters that this member is not connected with.
  var disconnectedVoters: [ClusterMember] {
    let connected = Set((shared.peers?.peers ?? []).filter(\.isConnected).map(\.member))
    return replica.cluster.members.filter {
      !$0.isLearner && $0.id != shared.id && !connected.contains($0.id)
    }
  }

  private var reachesMajority: Bool {
    disconnectedVoters.count * 2 < replica.cluster.members.count { !$0.isLearner }
  }

  /// A log field with the last log entry, from which an operator can tell which survivor has the most complete log.
  var lastEntryDetail: MemberNotice.Detail { .init("last-entry", "\(replica.logTerms.last)") }

  private func notice(of change: LeaderWatch.Change) -> MemberNotice {
    let away = disconnectedVoters.map { "\($0.name)=\($0.peerURLs.joined(separator: ","))" }
    let details =
      away.isEmpty ? [] : [MemberNotice.Detail("not-connected", away.joined(separator: " "))]
    switch change {
    case .lostLeader(let leader):
      return MemberNotice(
        .warning, "the cluster has lost its leader: writes wait until there is another",
        [.init("leader", "\(leader)")] + details)
    case .lostMajority:
      return MemberNotice(
        .error,
        "too few members are within reach to elect a leader: writes wait until a majority is back",
        details + [lastEntryDetail])
    case .found(let leader, let time):
      return MemberNotice(
        .information, "the cluster has a leader again",
        [
          .init("leader", "\(leader)"),
          .init("without-leader-ms", "\(time.saturatingNanoseconds / 1_000_000)"),
        ])
    case .replaced(let leader):
      return MemberNotice(.information, "the leader has changed", [.init("leader", "\(leader)")])
    }
  }
}
