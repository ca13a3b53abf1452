internal import KeelsonEnvironment
internal import KeelsonEtcdAPI
internal import KeelsonJobs
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Logging

/// Reports the problems of a member's backups. A member that lacks their key hands its leadership to one that has it.
struct ArchiveSupervisor {
  let member: Member
  let jobs: BackgroundJobs
  let flags: BackupFlags
  let health: MemberHealth
  let logger: Logger

  /// How long a loss is reported. The full backup that follows it does not bring the lost moments back.
  private static let gapSeconds: Int64 = 3_600
  private static let unencrypted = Problem(
    .backupsUnencrypted, .error, "the backups are not encrypted",
    advice: "Whoever can read the backup target has all Secrets. Give all members a"
      + " --backup-key-file, or else --allow-unencrypted-backups.")

  func run() async throws {
    var handover = LeaderHandover(member: member.id)
    while !health.isReported(.shuttingDown) {
      let error = jobs.archive?.keyProblem
      let isUnencrypted = error == nil && flags.missingKey != nil
      let problems: [Problem?] = [
        error.map(Self.problem), isUnencrypted ? Self.unencrypted : nil,
        jobs.local.problem.map(Self.localProblem),
      ]
      health.report(problems + targetProblems, from: .backups)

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

  /// What the leader has found in the target, although its uploads work.
  private var targetProblems: [Problem?] {
    guard let status = jobs.archive?.status, status.isActive else { return [] }
    let gap = Problem(
      .archiveGap, .warning, "backups were lost in the last hour",
      advice: "keelsonctl backup list shows what can be restored. The leader’s log has the cause.")
    let upkeep = Problem(
      .archiveUpkeepFails, .warning, "the backups cannot be checked, merged or expired",
      advice: "The leader’s log has the reason, such as too little space for a restore drill.")

    let hasGap = LinuxClock().wallTime().seconds - status.lastLossSeconds < Self.gapSeconds
    let error = status.checkProblem ?? status.mergeProblem ?? status.retentionProblem
    return [hasGap ? gap : nil, error != nil && status.problem == nil ? upkeep : nil]
  }

  private static func localProblem(_ error: String) -> Problem {
    Problem(
      .localArchiveStopped, .warning, "changes are not added to the local archive",
      advice: "Free space on the member's disk, or give all members a --backup-target. The"
        + " member’s log has the error.",
      details: [.init("error", error)])
  }

  /// The members that have the key. The controllers matter more, so a member that runs them keeps the leadership
  /// from one that does not.
  private var peers: [LeaderHandover.Peer] {
    let isRegistered = member.isRegistered(member.id)
    return member.connectedVoters
      .filter {
        jobs.archive?.hasTimelineKey($0) == true && (!isRegistered || member.isRegistered($0))
      }
      .map { .init(id: $0, isRegistered: true) }
  }
}
