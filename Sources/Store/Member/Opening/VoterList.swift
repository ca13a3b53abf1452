package import KeelsonPrimitives
package import KeelsonReplicaCore
package import KeelsonSnapshotFile

/// The voters of a cluster in the notation of `--initial-cluster`, as they are kept outside the
/// data directories: in bootstrap records and in backup targets (ADR 15).
package struct VoterList: Hashable, Sendable, CustomStringConvertible {
  /// The members, sorted by name.
  package let members: [InitialMember]

  package init(_ members: [InitialMember]) {
    self.members = members.sorted { $0.name < $1.name }
  }

  /// A member with a new disk is a learner for a while, and still counts.
  package init(of cluster: [ClusterMember]) {
    let voters = cluster.filter { !$0.isLearner || $0.isAutoPromoted && !$0.name.isEmpty }
    self.init(of: voters.map { SnapshotMember(id: $0.id, name: $0.name, peerURLs: $0.peerURLs) })
  }

  package init(of snapshot: [SnapshotMember]) {
    let voters = snapshot.filter { !$0.isLearner }
    self.init(
      voters.map { voter in
        // The notation would merge members of one name.
        let isUnique = voters.count { $0.name == voter.name } == 1
        let name = isUnique && Self.isPlain(voter.name) ? voter.name : "\(voter.id)"
        return InitialMember(name: name, peerURLs: voter.peerURLs.sorted())
      })
  }

  /// Parses a description. Returns nil if it is empty or invalid.
  package init?(_ text: some StringProtocol) {
    let entries = text.split(separator: ",").map { String($0) }
    let words = entries.flatMap { $0.split(separator: "=").map(String.init) }
    guard let name = words.first, words.allSatisfy(Self.isPlain),
      let members = try? InitialMember.cluster(entries, with: name, at: nil)
    else { return nil }
    self.init(members)
  }

  /// Messages offer a list for the command line, and a backup target is not trusted.
  private static func isPlain(_ word: String) -> Bool {
    !word.isEmpty && word.allSatisfy { $0.isLetter || $0.isNumber || "-_.:/[]%@+".contains($0) }
  }

  package var description: String {
    members.flatMap { member in member.peerURLs.map { "\(member.name)=\($0)" } }
      .joined(separator: ",")
  }

  /// The peer URLs of all members. Lists are compared by these, because names can change.
  package var urls: Set<String> { Set(members.flatMap(\.peerURLs)) }

  /// The IDs that these members get if they begin a cluster.
  package func initialIDs(token: String) -> Set<MemberID> {
    Set(members.map { DerivedIdentifiers.member(peerURLs: $0.peerURLs, token: token) })
  }

  package func member(at peerURLs: [String]) -> InitialMember? {
    members.first { Set($0.peerURLs) == Set(peerURLs) }
  }
}

extension MemberConfiguration {
  /// The members with which these flags would begin a cluster.
  package var initialVoters: VoterList {
    let own = InitialMember(name: name, peerURLs: peerURLs)
    return VoterList(initialMembers.isEmpty ? [own] : initialMembers)
  }
}
