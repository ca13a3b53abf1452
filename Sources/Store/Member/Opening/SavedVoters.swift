package import KeelsonPrimitives
package import KeelsonReplicaCore
package import KeelsonSnapshotFile

/// The voters of a cluster with their IDs, as a backup target or a snapshot has them.
package struct SavedVoters: Hashable, Sendable, CustomStringConvertible {
  package let list: VoterList
  /// The IDs in the order of the list. Empty if they are not known.
  private let ids: [MemberID]

  package init(of cluster: [ClusterMember]) {
    list = VoterList(of: cluster)
    ids = list.members.compactMap { voter in
      cluster.first { Set($0.peerURLs) == Set(voter.peerURLs) }?.id
    }
  }

  /// Returns nil if the list is empty, or not fit for a command line.
  package init?(ofSnapshot members: [SnapshotMember]) {
    guard let list = VoterList(VoterList(of: members).description) else { return nil }
    self.list = list
    ids = list.members.compactMap { voter in
      members.first { Set($0.peerURLs) == Set(voter.peerURLs) }?.id
    }
  }

  /// Parses a description. Returns nil if it is empty or invalid.
  package init?(_ text: some StringProtocol) {
    let words = text.split(separator: " ")
    guard let first = words.first, let list = VoterList(first) else { return nil }
    self.list = list
    ids = words.dropFirst().compactMap { UInt64($0, radix: 16) }.map { MemberID($0) }
    guard ids.count == words.count - 1, !ids.contains(MemberID(0)) else { return nil }
  }

  /// The list, and then the IDs, with spaces between them.
  package var description: String {
    ([list.description] + ids.map(\.description)).joined(separator: " ")
  }

  /// The ID of each voter, by its peer URLs. Empty unless each has one of its own.
  package var idsByURLs: [Set<String>: MemberID] {
    guard ids.count == list.members.count, Set(ids).count == ids.count else { return [:] }
    return Dictionary(zip(list.members.map { Set($0.peerURLs) }, ids)) { first, _ in first }
  }
}
