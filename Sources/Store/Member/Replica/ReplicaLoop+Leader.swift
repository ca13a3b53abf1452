internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import Synchronization

extension ReplicaLoop {
  /// Logs the loss or the change of the leader.
  mutating func reportLeader(_ now: MonotonicTime) {
    if let debugLog = shared.configuration.debugLog { logChanges(to: debugLog) }

    let hasMajority = reachesMajority
    let change = leaderWatch.look(
      replica.leader, hasMajority: hasMajority, lastEntry: replica.lastDurableEntry, at: now)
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

  var reachesMajority: Bool {
    disconnectedVoters.count * 2 < replica.cluster.members.count { !$0.isLearner }
  }

  /// A log field with the last durable entry, from which an operator can tell which survivor has the most complete log.
  var lastEntryDetail: MemberNotice.Detail { .init("last-entry", "\(replica.lastDurableEntry)") }

  private func notice(of change: LeaderWatch.Change) -> MemberNotice {
    let away = disconnectedVoters.map { "\($0.name)=\($0.peerURLs.joined(separator: ","))" }
    let details =
      away.isEmpty ? [] : [MemberNotice.Detail("not-connected", away.joined(separator: " "))]
    switch change {
    case .lostLeader(let leader):
      return MemberNotice(
        .warning, "the cluster has lost its leader: writes wait until there is another",
        [.init("leader", "\(leader)"), lastEntryDetail] + details)
    case .lostMajority:
      return MemberNotice(
        .error,
        "too few members are within reach to elect a leader: writes wait until a majority is back",
        details + [lastEntryDetail])
    case .logChanged:
      return MemberNotice(
        .information, "the log has been synced further, and there is still no leader",
        [lastEntryDetail])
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

// MARK: Debug lines

extension ReplicaLoop {
  /// Logs the messages of elections in a batch that was received or sent, if the log level is `debug`.
  mutating func logElection(_ messages: [Message]) {
    guard let debugLog = shared.configuration.debugLog else { return }
    // A role may last less than a tick.
    logChanges(to: debugLog)

    for message in messages {
      guard let (subject, details) = message.electionSummary else { continue }
      let isSent = message.from == shared.id
      let peer: MemberNotice.Detail =
        isSent ? .init("to", "\(message.to)") : .init("from", "\(message.from)")
      debugLog.write(
        "\(isSent ? "sent" : "received") \(subject)",
        [peer, .init("term", "\(message.term)")] + details)
    }
  }

  /// Logs the role, the term, the leader and the members, if they have changed.
  private mutating func logChanges(to debugLog: DebugLog) {
    let role: [MemberNotice.Detail] = [
      .init("role", replica.role.name), .init("term", "\(replica.term)"),
      .init("leader", replica.leader == .none ? "none" : "\(replica.leader)"),
    ]
    if role != leaderWatch.loggedRole {
      leaderWatch.loggedRole = role
      debugLog.write("the role, the term or the leader has changed", role + [lastEntryDetail])
    }

    let members: [MemberNotice.Detail] = [
      .init("voters", memberList { !$0.isLearner }), .init("learners", memberList { $0.isLearner }),
    ]
    if members != leaderWatch.loggedMembers {
      leaderWatch.loggedMembers = members
      debugLog.write("the cluster has these members", members)
    }
  }

  private func memberList(_ isIncluded: (ClusterMember) -> Bool) -> String {
    replica.cluster.members.filter(isIncluded)
      .map { "\($0.id)=\($0.peerURLs.joined(separator: ","))" }
      .joined(separator: " ")
  }
}

extension Message {
  /// What this message is, if it belongs to an election.
  fileprivate var electionSummary: (subject: String, details: [MemberNotice.Detail])? {
    switch content {
    case .voteRequest(let request):
      let kind = request.isPreVote ? "pre-vote" : "vote"
      return ("a \(kind) request", [.init("candidate-log", "\(request.last)")])
    case .voteResponse(let response):
      let kind = response.isPreVote ? "pre-vote" : "vote"
      return ("a \(kind) response", [.init("granted", "\(response.isGranted)")])
    case .campaignNow: return ("a request to take over the leadership", [])
    default: return nil
    }
  }
}

extension RaftNode.Role {
  fileprivate var name: String {
    switch self {
    case .follower: "follower"
    case .preCandidate: "pre-candidate"
    case .candidate: "candidate"
    case .leader: "leader"
    }
  }
}
