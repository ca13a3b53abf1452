internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore

/// Collects the reports of all members for `status`, so that a client needs to reach only one of them.
struct ClusterReport: Sendable {
  let member: Member

  func value() async -> Value {
    async let upgrade = upgrade()
    let known = member.members
    async let standings = member.standings(of: known.map(\.id))
    let entries = await concurrently(known) { await entry(of: $0) }
    let proved = await standings
    let members = zip(known, entries).map { other, entry in
      entry.with("standing", proved[other.id].map { .string(ByteString($0.name)) })
    }

    let leader = member.hasLeader ? member.status.leader : MemberID.none
    return Value.object([
      "cluster": .string("\(member.cluster)"), "members": .array(members),
      "respondent": .string("\(member.id)"),
      "time": .string(Timestamp.text(LinuxClock().wallTime().seconds)),
    ])
    .with("leader", leader == .none ? nil : .string("\(leader)"))
    .with("upgrade", await upgrade)
  }

  private func entry(of other: ClusterMember) async -> Value {
    let entry = Value.object([
      "id": .string("\(other.id)"), "learner": .bool(other.isLearner),
      "name": .string(ByteString(other.name)),
    ])
    let json = await member.report(of: other.id)
    return entry.with("report", json.flatMap { try? Value(json: $0) })
  }

  private func upgrade() async -> Value? {
    let json = await withCheckedContinuation { continuation in
      member.upgrades.survey(finalizes: false) { continuation.resume(returning: $0.json()) }
    }
    return try? Value(json: Bytes(json.utf8))
  }
}
