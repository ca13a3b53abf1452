internal import KeelsonEtcdAPI
internal import KeelsonKubernetesAPI
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Logging

/// Reports a leader whose controllers do not run, and hands its leadership over if that can help.
struct ControllerSupervisor {
  let member: Member
  let server: KubernetesServer
  let health: MemberHealth
  let logger: Logger

  private static let delayMax = Duration.seconds(60)

  func run() async throws {
    var handover = LeaderHandover(member: member.id)
    while !server.isStopped {
      // A start, or a wait for the store, is no error: another leader would not do better.
      let isUnable = health.problems(of: member).contains {
        $0.kind == .kubernetesUnavailable && $0.level == .error
      }
      let cause = member.isLeader ? stallCause(isUnable: isUnable) : nil
      health.report(
        [Problem(.controllersStalled, "the Kubernetes controllers do not run", error: cause)],
        from: .controllers)

      if !health.isReported(.kubernetesUnavailable) {
        handover = LeaderHandover(member: member.id)
      } else if isUnable,
        let successor = handover.successor(leader: member.status.leader, peers: peers)
      {
        let reason = "cannot run the Kubernetes controllers"
        if await member.handOver(to: successor, because: reason, logger) {
          handover.noteTransfer(to: successor)
        }
      }
      try await Task.sleep(for: .seconds(1))
    }
  }

  private func stallCause(isUnable: Bool) -> String? {
    if isUnable { return "this member leads, but does not serve the Kubernetes API" }
    guard let delay = server.api?.controllerDelay, delay > Self.delayMax else { return nil }
    return "they have made no progress for a minute"
  }

  private var peers: [LeaderHandover.Peer] {
    member.connectedVoters.map { .init(id: $0, isRegistered: member.isRegistered($0)) }
  }
}
