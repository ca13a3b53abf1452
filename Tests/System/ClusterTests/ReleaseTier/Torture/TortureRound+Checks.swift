import Foundation
import KeelsonClientHistory
import KeelsonEtcdProtocol
import KeelsonProcessHarness
import SwiftProtobuf

/// The liveness check between steps, and the check of the whole history at the end.
extension TortureRound {
  /// How long a cluster may take to recover. It only ends a round that hangs, and is not a bound on speed.
  static let deadlineSeconds = 120.0

  /// Waits until each member of `group` has caught up. Voters must also serve both APIs, list the right members, and have the
  /// same hash.
  func checkLiveness(of group: [Int]) async throws {
    if checkedGroup == group { return }
    note("check \(names(group))")
    let voters = group.filter { model[$0].role == .voter }
    try await retry("none of \(names(voters)) acknowledges a write") {
      try await write(at: pick(voters)!)
    }
    let revision = checkedRevision
    try await checkVoters(voters, hashingAt: revision)
    for index in group where model[index].role == .learner {
      try await retry("the learner \(name(index)) does not catch up") {
        let reached = try await client(index).revision()
        if reached < revision { throw HarnessError("it is at revision \(reached) of \(revision)") }
      }
      (model[index].disk, model[index].hasServed) = (.intact, true)
    }
    checkedGroup = group
  }

  /// Waits until every client has made progress, stops them, and checks all that they saw.
  func checkHistory() async throws {
    note("check the history")
    let counts = workload.progress
    try await retry("a client makes no progress") {
      for (client, count) in workload.progress where count == counts[client] {
        throw HarnessError(client)
      }
    }
    await workload.stopClients()
    try await retry("the last write fails") { try await write(at: pick(model.voters)!) }
    try await retry("the watches do not reach revision \(checkedRevision)") {
      let last = workload.revisions.last
      if last < checkedRevision { throw HarnessError("they are at \(last)") }
    }
    try supervise()
    if let violation = workload.violations.first { throw violation }
  }

  /// Repeats `attempt` until it succeeds, and supervises the members meanwhile.
  /// - Throws: any `Violation` at once, and one that begins with `failure` at the deadline.
  func retry<Value>(_ failure: String, _ attempt: () async throws -> Value) async throws -> Value {
    let deadline = ContinuousClock.now + .seconds(Self.deadlineSeconds)
    // The number of attempts depends on timing, and must not shift the draws that follow.
    let saved = random
    defer { random = saved }
    while true {
      let isLate = ContinuousClock.now >= deadline
      try supervise()
      do { return try await attempt() } catch {
        if error is Violation { throw error }
        if isLate {
          throw Violation(.progress, "\(failure) within \(Int(Self.deadlineSeconds)) s: \(error)")
        }
      }
      try await Task.sleep(for: .milliseconds(150))
    }
  }

  /// Writes at a member, and checks at once that it continues the cluster's history.
  func write(at index: Int) async throws {
    checkedRevision = try await Self.write(with: client(index), after: checkedRevision)
  }

  private static func write(with member: MemberClient, after known: Int64) async throws -> Int64 {
    let revision = try await member.put()
    guard revision > known else {
      throw Violation(
        .durability,
        "\(member.node.name) acknowledged a write at revision \(revision), after \(known) had been"
          + " acknowledged")
    }
    return revision
  }

  private func checkVoters(_ voters: [Int], hashingAt revision: Int64) async throws {
    var pending = voters
    // A hash depends on the compacted revision, and a compaction may be under way.
    var hashes: [Int64: (index: Int, hash: UInt32)] = [:]
    try await retry("not every voter serves") {
      let probes = pending.map { index in
        Task { [member = client(index), configMaps = workload.configMaps] in
          _ = try await TortureRound.write(with: member, after: revision)
          _ = try await configMaps.list(at: index, name: "none")
          return try await (member.members(), member.hash(at: revision))
        }
      }
      var problems: [String] = []
      for (index, probe) in zip(pending, probes) {
        do {
          let (members, response) = try await probe.value
          if let other = hashes[response.compactRevision], other.hash != response.hash {
            throw Violation(
              .stateMachines, "\(names([other.index, index])) have different hashes at \(revision)")
          }
          hashes[response.compactRevision] = (index, response.hash)
          try compare(members, listedBy: index)
          (model[index].disk, model[index].hasServed) = (.intact, true)
          pending.removeAll { $0 == index }
        } catch {
          if error is Violation { throw error }
          problems.append("\(name(index)): \(error)")
        }
      }
      if !problems.isEmpty { throw HarnessError(problems.joined(separator: "; ")) }
    }
  }

  /// Compares a member list with the model, and takes the IDs from it.
  private func compare(_ listed: [Etcdserverpb_Member], listedBy index: Int) throws {
    for member in model.members {
      guard let entry = listed.first(where: { $0.peerUrls == [model[member].peerURL] }),
        listed.count == model.members.count
      else { throw HarnessError("it lists other members: \(listed.flatMap(\.peerUrls))") }
      // Other voters may be learners for a while, until they have recovered.
      if member == index ? entry.isLearner : model[member].role == .learner && !entry.isLearner {
        throw HarnessError("it lists \(name(member)) with isLearner = \(entry.isLearner)")
      }
      model[member].id = entry.id
    }
  }
}
