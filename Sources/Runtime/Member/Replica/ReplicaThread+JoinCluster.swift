internal import Environment
internal import Primitives
internal import ReplicaCore
internal import Synchronization

/// How a member that was started finds out that it may serve, and what it says until then.
///
/// One read that the leader confirms shows all of it: there is a leader, and what was committed when the member began is
/// applied here.
extension ReplicaThread {
  /// Seconds between two lines about what is waited for.
  private static let reportInterval = Duration.seconds(5)

  /// Notes what the member has at its start.
  func beginJoining(_ now: MonotonicTime) {
    // What others have to prove first, or have not sent yet, is not shown.
    let hasState =
      !replica.isRecovering && !replica.isInitialMember && !replica.cluster.members.isEmpty
      && !awaitsVote
    shared.hasState.store(hasState, ordering: .releasing)
    shared.publishPosition(of: replica)
    nextReport = now + Self.reportInterval
    if replica.servesReadsAlone { noteJoined() }
  }

  /// Asks whether the member has joined by now, and says from time to time for whom it waits.
  func goOnJoining(_ now: MonotonicTime) {
    if shared.hasJoined.load(ordering: .relaxed) { return }
    if replica.servesReadsAlone { return noteJoined() }
    if replica.canServe, !awaitsVote, !shared.queue.hasReads, !replica.awaitsReads {
      if shared.queue.add(read: { _ in }) == nil { shared.queue.signal() }
    }
    guard now >= nextReport else { return }
    nextReport = now + Self.reportInterval
    shared.configuration.log(reportOfWaiting)
    shared.tellOfJoining(false)
  }

  /// A read was confirmed and may be served.
  func noteJoined() {
    if shared.hasJoined.load(ordering: .relaxed) { return }
    shared.hasState.store(true, ordering: .releasing)
    shared.hasJoined.store(true, ordering: .releasing)
    shared.publishPosition(of: replica)
    shared.tellOfJoining(true)
  }

  /// Whether the member is about to get a vote, as one that had it before or was added so: its clients wait for that as
  /// well, since a learner refuses most of what they ask.
  var awaitsVote: Bool {
    !shared.hasJoined.load(ordering: .relaxed)
      && replica.cluster.member(shared.id)?.gainsVote == true
  }

  // MARK: What is said

  private var reportOfWaiting: MemberNotice {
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

  /// Members by name and URL, as far as they are known.
  private func describe(_ members: [MemberID]) -> String {
    members.map { id in
      guard let member = replica.cluster.member(id) else { return "\(id)" }
      return "\(member.name)=\(member.peerURLs.joined(separator: ","))"
    }.joined(separator: " ")
  }
}
