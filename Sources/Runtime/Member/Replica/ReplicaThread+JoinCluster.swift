internal import Environment
internal import Primitives
internal import ReplicaCore
internal import Synchronization

/// Determines when a started member can serve clients, and logs what it waits for until then.
///
/// One successful linearizable read proves that there is a leader, and that all entries committed before the start are
/// applied.
extension ReplicaThread {
  /// The interval between log lines about the wait.
  private static let reportInterval = Duration.seconds(5)

  /// Publishes the member's initial state.
  func beginJoining(_ now: MonotonicTime) {
    // Do not serve data that peers have yet to confirm or to send.
    let hasData =
      !replica.isRecovering && !replica.isInitialMember && !replica.cluster.members.isEmpty
      && !awaitsVote
    shared.hasData.store(hasData, ordering: .releasing)
    shared.publishPosition(of: replica)
    nextReport = now + Self.reportInterval
    if replica.servesReadsLocally { noteJoined() }
  }

  /// Starts a linearizable read to test whether the member has joined, and periodically logs what it waits for.
  func continueJoining(_ now: MonotonicTime) {
    if shared.hasJoined.load(ordering: .relaxed) { return }
    if replica.servesReadsLocally { return noteJoined() }
    if replica.canServe, !awaitsVote, !shared.queue.hasReads, !replica.awaitsReads {
      if shared.queue.add(read: { _ in }) == nil { shared.queue.signal() }
    }
    guard now >= nextReport else { return }
    nextReport = now + Self.reportInterval
    shared.configuration.log(waitingNotice)
    shared.notifyJoiningObserver(false)
  }

  /// Marks the member as joined, after a successful linearizable read.
  func noteJoined() {
    if shared.hasJoined.load(ordering: .relaxed) { return }
    shared.hasData.store(true, ordering: .releasing)
    shared.hasJoined.store(true, ordering: .releasing)
    shared.publishPosition(of: replica)
    shared.notifyJoiningObserver(true)
  }

  /// Whether the member is a learner that will be promoted automatically. Its clients wait for the promotion, because a
  /// learner rejects most requests.
  var awaitsVote: Bool {
    !shared.hasJoined.load(ordering: .relaxed)
      && replica.cluster.member(shared.id)?.isAutoPromoted == true
  }

  // MARK: Logging

  private var waitingNotice: MemberNotice {
    let prefix = "this member does not serve yet: it waits for "
    if let initialMembers = replica.awaited, !initialMembers.isEmpty {
      return MemberNotice(
        .information, prefix + "a majority of those that begin the cluster",
        [.init("not-heard", describe(initialMembers))])
    }
    if replica.leader != .none {
      return MemberNotice(
        .information, prefix + (awaitsVote ? "its vote" : "the state of the others"),
        [
          .init("leader", "\(replica.leader)"), .init("applied", "\(replica.appliedIndex)"),
          .init("committed", "\(replica.commitIndex)"),
        ])
    }
    let away = (shared.peers?.peers ?? []).filter { !$0.isConnected }.map(\.member)
    let details = away.isEmpty ? [] : [MemberNotice.Detail("not-connected", describe(away))]
    if replica.awaited == nil {
      return MemberNotice(.information, prefix + "a leader", details + [lastEntryDetail])
    }
    return MemberNotice(
      .warning,
      prefix
        + "a leader among those that have data. That takes a majority with its data: if that is lost for good,"
        + " start the member with the newest data once with --force-new-cluster, and add the others as new members."
        + " To bootstrap an empty cluster instead, stop all members and delete their data",
      details)
  }

  /// Formats members with their names and URLs, if known.
  private func describe(_ members: [MemberID]) -> String {
    members.map { id in
      guard let member = replica.cluster.member(id) else { return "\(id)" }
      return "\(member.name)=\(member.peerURLs.joined(separator: ","))"
    }.joined(separator: " ")
  }
}
