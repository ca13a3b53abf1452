import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonProcessHarness
import SwiftProtobuf

/// Membership changes, also while members are down or partitioned.
///
/// Each change ends with a liveness check. Until a majority has applied a change, the cluster needs the old majority as well
/// (docs/internals/replication.md), and the model knows only one set of voters.
extension TortureRound {
  func add() async throws -> Bool {
    guard let quorum = model.quorum else { return false }
    let unused = model.machines.indices.filter { index in
      !model.members.contains(index) && !model.isStalled(index)
        && quorum.allSatisfy { model.areConnected(index, $0) }
    }
    guard let index = pick(unused) else { return false }
    try await checkLiveness(of: quorum)
    try kill(index)
    try erase(index)
    let url = model[index].peerURL
    model[index] = .init(peerURL: url, addedAt: stepNumber)
    model[index].runsPreviousRelease = model.members.allSatisfy { model[$0].runsPreviousRelease }

    // A new voter cannot vote before a leader admits it. The cluster protects itself only if it knows which members are absent.
    let isVoterSafe =
      model.after { $0[index].role = .voter }.quorum != nil
      || model.members.allSatisfy { quorum.contains($0) || model[$0].process == .down }
    let isLearner = !isVoterSafe || chance(60)
    let isAutoPromoted = !isLearner || chance(60)
    let kind = !isLearner ? "voter" : isAutoPromoted ? "learner, promoted when ready" : "learner"
    let request = Etcdserverpb_MemberAddRequest.with {
      $0.peerUrls = [url]
      $0.isLearner = isLearner
    }
    let isAdded = try await change(
      "add \(name(index)) as a \(kind)", "MemberAdd", request, in: quorum,
      headers: isLearner && isAutoPromoted ? [("keelson-promote-when-ready", "true")] : []
    ) { members in members.contains { $0.peerUrls == [url] } }
    guard isAdded else { return true }
    model[index].role = isAutoPromoted ? .voter : .learner
    try start(index)
    if chance(25) {
      try await sleep(upToMilliseconds: 700)
      try kill(index)
      try start(index)
    }
    try await checkLiveness(of: quorum + [index])
    if isAutoPromoted, chance(60) { await moveLeader(to: index) }
    return true
  }

  func promote() async throws -> Bool {
    let learners = model.indices { $0.role == .learner && $0.disk == .intact }
    guard let quorum = model.quorum, let index = pick(learners),
      model.after({ $0[index].role = .voter }).quorum != nil
    else { return false }
    try await checkLiveness(of: quorum)
    let id = model[index].id
    let isPromoted = try await change(
      "promote \(name(index))", "MemberPromote",
      Etcdserverpb_MemberPromoteRequest.with { $0.id = id }, in: quorum
    ) { members in members.contains { $0.id == id && !$0.isLearner } }
    guard isPromoted else { return true }
    model[index].role = .voter
    try await checkLiveness(of: quorum)
    if chance(60) { await moveLeader(to: index) }
    return true
  }

  /// Moves a member to another peer port.
  func update() async throws -> Bool {
    guard let quorum = model.quorum, let index = pick(model.members),
      let others = model.after({ $0[index].process = .down }).quorum
    else { return false }
    try await checkLiveness(of: quorum)
    let id = model[index].id
    let url = "http://\(cluster.nodes[index].host):\(LoopbackPorts.next())"
    let request = Etcdserverpb_MemberUpdateRequest.with {
      $0.id = id
      $0.peerUrls = [url]
    }
    let isUpdated = try await change(
      "update \(name(index)) to \(url)", "MemberUpdate", request, in: others
    ) { members in members.contains { $0.peerUrls == [url] } }
    guard isUpdated else { return true }
    let wasRunning = model[index].process == .running
    try await stop(index)
    model[index].peerURL = url
    // The original `--initial-cluster` names the old URL.
    model[index].isFounder = false
    if wasRunning { try start(index) }
    try await checkLiveness(of: quorum)
    return true
  }

  func remove() async throws -> Bool {
    guard let quorum = model.quorum,
      let index = chance(70) ? model.members.first : pick(model.members),
      let others = model.after({ $0[index].role = .removed }).quorum
    else { return false }
    try await checkLiveness(of: quorum)
    let id = model[index].id
    leaving = index
    defer { leaving = nil }
    let isRemoved = try await change(
      "remove \(name(index))", "MemberRemove", Etcdserverpb_MemberRemoveRequest.with { $0.id = id },
      in: others
    ) { members in !members.contains { $0.id == id } }
    guard isRemoved else { return true }
    if model[index].disk != .intact { try kill(index) }
    model[index].role = model[index].disk == .intact ? .removed : .spare
    try await checkLiveness(of: others)
    return true
  }

  /// - Parameter successor: a new voter, which the absent members do not know. By default it is any voter of the quorum.
  @discardableResult
  func moveLeader(to successor: Int? = nil) async -> Bool {
    guard let quorum = model.quorum, let leader = await leader(),
      let index = successor ?? pick(model.voters.filter { $0 != leader && quorum.contains($0) })
    else { return false }
    note("move the leadership from \(name(leader)) to \(name(index))")
    do {
      let _: Etcdserverpb_MoveLeaderResponse = try await client(leader).call(
        "Maintenance/MoveLeader",
        Etcdserverpb_MoveLeaderRequest.with { $0.targetID = model[index].id })
    } catch { note("failed: \(error)") }
    return true
  }

  /// Requests a change at a voter of `group`, and sometimes kills and restarts the leader meanwhile.
  /// - Parameter isApplied: finds the change in the member list, which decides after any error.
  /// - Returns: whether the change took effect.
  private func change(
    _ description: String, _ method: String, _ request: any Message, in group: [Int],
    headers: Headers = [], isApplied: ([Etcdserverpb_Member]) -> Bool
  ) async throws -> Bool {
    let voters = group.filter { model[$0].role == .voter }
    let member = client(pick(voters)!)
    let victim = chance(25) && model.voters.count > 2 ? await leader() : nil
    note("\(description), at \(member.node.name)")
    let response = Task<Google_Protobuf_Empty, any Error> {
      try await member.call("Cluster/" + method, request, headers: headers, seconds: 30)
    }
    if let victim, group.contains(victim), !model.hasPreviousRelease {
      try await sleep(upToMilliseconds: 20)
      try kill(victim)
      try start(victim)
    }
    guard case .failure(let error) = await response.result else { return true }
    // After a later write has been committed, the change is either applied or lost for good.
    let members = try await retry("the members cannot be listed after \(method)") {
      let index = pick(voters)!
      try await write(at: index)
      return try await client(index).members()
    }
    note("\(isApplied(members) ? "applied" : "not applied") after: \(error)")
    return isApplied(members)
  }
}
