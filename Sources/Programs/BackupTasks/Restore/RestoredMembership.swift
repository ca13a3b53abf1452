internal import KeelsonCommandRuntime
internal import KeelsonMember
internal import KeelsonPrimitives

/// Chooses the members of a restored cluster. Each machine decides alone, so it refuses to guess.
struct RestoredMembership {
  /// What the source of a restore says about the members. It is the same on all machines.
  struct Saved {
    /// The last voters of a timeline, or those at the time of a snapshot.
    var voters: VoterList?
    /// The IDs of the members. In a backup target, they include removed ones.
    var ids: Set<MemberID> = []
    /// The ID of each voter, by its peer URLs.
    var voterIDs: [Set<String>: MemberID] = [:]
  }

  let peerURLs: [String]
  /// The member's `--initial-cluster`, which may be as old as its machine.
  let flags: VoterList
  let record: RecordedVoters?
  var token = RestoreOptions().clusterToken

  /// Whether the saved cluster began with these voters and this machine's token, and has had no
  /// others.
  func areFounders(_ voters: VoterList, of saved: Saved) -> Bool {
    voters.initialIDs(token: token) == saved.ids
  }

  func choose(_ saved: Saved) throws(Failure) -> VoterList {
    // A record without a common address has been copied from another machine.
    let record = record?.voters.urls.isDisjoint(with: flags.urls) == false ? record : nil
    // A flag that has changed since the member last ran may be a new plan, or an old file.
    if let record, flags.urls != record.flags.urls, flags.urls != record.voters.urls {
      throw disagreement(with: saved)
    }

    let local = record?.voters ?? flags
    // The first start of a sole member takes the members from its flags.
    let wouldGrow = local.members.count == 1 && flags.members.count > 1
    if wouldGrow || local.member(at: peerURLs) == nil { throw disagreement(with: saved) }

    // The target of an earlier release lists no voters, but may show that a founder got company.
    if saved.voters == nil, local.members.count == 1,
      local.initialIDs(token: token).isStrictSubset(of: saved.ids)
    {
      throw disagreement(with: saved)
    }
    // Without a common address, this is a restore onto other machines.
    guard let voters = saved.voters, !voters.urls.isDisjoint(with: local.urls) else { return local }
    guard voters.urls == local.urls else { throw disagreement(with: saved) }
    return local
  }

  private func disagreement(with saved: Saved) -> Failure {
    let sources = [
      ("the backup", saved.voters), ("this machine's bootstrap record", record?.voters),
      ("this machine's settings", flags),
    ]
    var lines = sources.compactMap { name, voters in voters.map { "  \(name): \($0)\n" } }
    if saved.voters == nil, saved.ids.count > 1 {
      lines.append("  the backup lists no voters, but \(saved.ids.count) members have used it\n")
    }
    return Failure(
      .error,
      "the members of the new cluster are not certain, and nothing was restored:\n" + lines.joined()
        + "Repeat the command with --initial-cluster and the members that will run. All machines"
        + " must print the same list. For a single member, also set KEELSON_INITIAL_CLUSTER to it.")
  }
}
