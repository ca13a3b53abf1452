internal import KeelsonControllers
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Logging

extension Member {
  /// The other members that could lead now.
  var connectedVoters: [MemberID] {
    let connected = peers.filter(\.isConnected).map(\.member)
    return members.filter { !$0.isLearner && connected.contains($0.id) }.map(\.id)
  }

  /// Whether a member is an endpoint of the `kubernetes` Service.
  func isRegistered(_ member: MemberID) -> Bool {
    let key = ServerRecord.key(of: member)
    return store.get(key, in: key.indices).record != nil
  }

  /// Transfers the leadership, and returns whether that succeeded.
  func handOver(to successor: MemberID, because reason: String, _ logger: Logger) async -> Bool {
    logger.warning(
      "transferring the leadership, because this member \(reason)", metadata: ["to": "\(successor)"]
    )
    return await withCheckedContinuation { continuation in
      moveLeader(to: successor) { continuation.resume(returning: (try? $0.get()) != nil) }
    }
  }
}
