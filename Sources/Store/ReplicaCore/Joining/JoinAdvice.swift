package import KeelsonPrimitives

/// Why a member does not serve, and what its operator can do.
///
/// No advice deletes data: a member that needs advice cannot know that a majority has a copy.
package struct JoinAdvice: Error, Hashable, Sendable, CustomStringConvertible {
  package enum Remedy: Hashable, Sendable {
    /// Move any data aside, add the member to the cluster, and start it.
    case addMember
    case correctFlags
    /// Start the member again, after correcting what the advice names. The others have its data.
    case restart
    /// Stop the members of the old cluster, and restore the same data on the other initial members.
    case completeRestore
    /// Bring a majority back, or if that is impossible, force a new cluster on the newest data.
    case recoverQuorum
    case restoreBackup
    /// Keep one of two histories, and move the data of the other aside.
    case chooseHistory
  }

  package let remedy: Remedy
  package let description: String

  init(_ remedy: Remedy, _ description: String) {
    (self.remedy, self.description) = (remedy, description)
  }

  private static let forceNewest = """
    stop all members, start the one with the newest data once with --force-new-cluster, and add \
    the others again (keelsonctl member add)
    """

  package static let removed = JoinAdvice(
    .addMember,
    """
    the member has been permanently removed from the cluster; to have it join again, move its data \
    aside, add it as a new member, and start it with --initial-cluster-state=existing
    """)

  package static let twoHistories = JoinAdvice(
    .chooseHistory,
    """
    two members have different histories under one cluster ID, and exchange no data. One side was \
    restored, started with --force-new-cluster, or bootstrapped on new disks, and each may have \
    writes that the other lacks. Stop the members of the unwanted history, and move their data aside \
    (docs/operate/recover-a-cluster.md, "Two histories")
    """)

  package static let noLeader = JoinAdvice(
    .recoverQuorum,
    """
    That takes a majority with its data. If that is lost for good, \(forceNewest). To bootstrap an \
    empty cluster instead, stop all members and move their data aside
    """)

  static let noMajority = JoinAdvice(
    .recoverQuorum,
    "no majority is left without this member. If the others have no leader, \(forceNewest)")

  package static let noCopy = JoinAdvice(
    .restoreBackup,
    """
    no other member has the lost data. Check the disk, then restore from a snapshot (keelsonctl \
    snapshot restore)
    """)

  static let moveAside = JoinAdvice(
    .restart,
    """
    the other members are a majority, and have the data: move this member's data aside and start \
    it again
    """)

  package static let damagedWhileRunning = JoinAdvice(
    .restart, "start the member again: it then repairs itself, or says what to do")

  package static let unstoredSnapshot = JoinAdvice(
    .restart,
    """
    this member cannot catch up, because it cannot store the leader's snapshot. Its disk needs free \
    space for a whole copy of the store. If it is full, enlarge the volume, or move the directory \
    member/damaged, if there is one, to another disk
    """)

  static let noMemberList = JoinAdvice(
    .addMember,
    """
    the member list is unreadable. If other members have a majority, remove this one there and let \
    it join again with an empty data directory; if not, restore from a snapshot (keelsonctl \
    snapshot restore)
    """)

  static let noPeer = JoinAdvice(
    .recoverQuorum,
    """
    this member has no data, may not bootstrap a cluster, and has found no member with data; check \
    --data-dir and --initial-cluster, which must name a member that still runs. Only if none has \
    data, restore a backup. An empty cluster needs \
    --initial-cluster-state=new, and an empty --bootstrap-record file if that flag is set
    """)

  static let nothingToForce = JoinAdvice(
    .recoverQuorum,
    """
    --force-new-cluster continues with this member's data, but it has none that is intact; use the \
    flag on the member with the newest data, and start this one without it
    """)

  package static let spentForce = JoinAdvice(
    .correctFlags,
    """
    --force-new-cluster has no effect, because it acts only at the first start that has it. Remove \
    the flag. To force a new cluster again, first start the member once without the flag
    """)

  package static let majorityRuns = JoinAdvice(
    .correctFlags,
    """
    --force-new-cluster is refused, because a majority of the members is running without this one, \
    and the store would split in two. Remove the flag. To force a new cluster nevertheless, stop \
    the other members, start this one once without the flag, and then with it
    """)

  package static let restoreOthers = JoinAdvice(
    .completeRestore,
    """
    Restore the same state on the other initial members, and start them: a majority must have it, \
    and members without data do not count. To continue with this member alone, start it once with \
    --force-new-cluster
    """)

  package static let awaitsMajority = JoinAdvice(
    .completeRestore,
    """
    That takes a majority of the initial members. If they were restored from a backup, restore the \
    same state on this member too
    """)

  static func oldClusterRuns(at urls: [String]) -> JoinAdvice {
    JoinAdvice(
      .completeRestore,
      """
      this member was restored, and does not begin a new cluster while the member at \
      \(urls.joined(separator: ",")) runs with other data. To complete the restore, stop all members \
      of the old cluster. To rejoin the old cluster instead, move this member's data aside, and \
      start it again
      """)
  }

  /// Returns the advice for a member that has lost data, and cannot repair itself.
  /// - Parameter list: its saved member list.
  package static func lostData(of member: MemberID?, in list: ClusterState?) -> JoinAdvice {
    guard let member else { return .noMemberList }
    do throws(JoinAdvice) { _ = try JoinStateMachine().repair(member, saved: list) } catch {
      return error
    }
    return .moveAside
  }

  static func notListed(_ urls: [String], in list: ClusterState) -> JoinAdvice {
    JoinAdvice(
      .addMember,
      """
      error validating peerURLs: no member of cluster \(list.cluster) has \
      \(urls.joined(separator: ",")), they have \(Self.urls(in: list)); add this one first \
      (keelsonctl member add)
      """)
  }

  static func otherMembers(in list: ClusterState) -> JoinAdvice {
    JoinAdvice(
      .correctFlags,
      """
      error validating peerURLs: --initial-cluster names other members than cluster \
      \(list.cluster) has; its members are at \(urls(in: list))
      """)
  }

  static func otherCluster(_ other: ClusterID, proposed: ClusterID) -> JoinAdvice {
    JoinAdvice(
      .correctFlags,
      """
      cluster ID mismatch: this member has no data and would begin cluster \(proposed), but \
      another member already belongs to cluster \(other). If that member was restored from a \
      snapshot, restore this one from the same file with the same options. If cluster \(other) \
      already runs, start this member with --initial-cluster-state=existing. Otherwise check \
      --initial-cluster and --initial-cluster-token
      """)
  }

  static func blocked(by member: MemberID) -> JoinAdvice {
    JoinAdvice(
      .correctFlags,
      "this member does not begin the cluster, because its member \(member) belongs to another")
  }

  static func otherData(at member: MemberID) -> JoinAdvice {
    JoinAdvice(
      .completeRestore,
      """
      this member does not begin the cluster, because its member \(member) has other data, no \
      data, or other --initial-cluster flags. Restore the same state on that member. To go on \
      without it, stop it, and restart this one
      """)
  }

  private static func urls(in list: ClusterState) -> String {
    list.members.map { $0.peerURLs.joined(separator: ",") }.joined(separator: " and ")
  }
}
