internal import KeelsonEtcdAPI
internal import KeelsonJobs
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Logging

/// Reports a member that lacks the key of its backups, and hands its leadership to one that has it.
struct ArchiveSupervisor {
  let member: Member
  let job: ArchiveJob
  let health: MemberHealth
  let logger: Logger

  func run() async throws {
    var handover = LeaderHandover(member: member.id)
    while !health.isReported(.shuttingDown) {
      let error = job.keyProblem
      health.report([error.map(Self.problem)], from: .backups)

      if error == nil {
        handover = LeaderHandover(member: member.id)
      } else if let successor = handover.successor(leader: member.status.leader, peers: peers) {
        let reason = "lacks the key of the backups"
        if await member.handOver(to: successor, because: reason, logger) {
          handover.noteTransfer(to: successor)
        }
      }
      try await Task.sleep(for: .seconds(1))
    }
  }

  private static func problem(_ error: String) -> Problem {
    Problem(
      .backupKeyMismatch, .error, "this member lacks the key of its cluster's backups",
      advice: "It backs up nothing while it leads. Give all members the same --backup-key-file."
        + " If the key is lost, so are the backups: choose another target or prefix.",
      details: [.init("error", error)])
  }

  /// The members that have the key. The controllers matter more, so a member that runs them keeps the leadership
  /// from one that does not.
  private var peers: [LeaderHandover.Peer] {
    let isRegistered = member.isRegistered(member.id)
    return member.connectedVoters
      .filter { job.hasTimelineKey($0) && (!isRegistered || member.isRegistered($0)) }
      .map { .init(id: $0, isRegistered: true) }
  }
}
