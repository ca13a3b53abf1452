package import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import Synchronization

/// The current problems of a member. Probes, web page, `keelson_problem` and log show this list.
package final class MemberHealth: Sendable {
  /// The parts of the server that report problems.
  package enum Source: Sendable {
    case lifecycle, metrics, reads, resources, etcdPort, certificates, authentication, authorization
    case kubernetes, encryption, renewal, controllers, manifests, crashes, backups, settings, mirror
    case volumes, authors
  }

  private let log: @Sendable (MemberNotice) -> Void
  private let reported = Mutex<[Source: [Problem]]>([:])

  package init(log: @escaping @Sendable (MemberNotice) -> Void = { _ in }) { self.log = log }

  /// Replaces the problems of a source, and logs those that have appeared, changed or ended.
  /// Starting and stopping have the level `information`, and are not logged here.
  package func report(_ problems: [Problem?], from source: Source) {
    let new = problems.compactMap(\.self)
    let old = reported.withLock { $0.updateValue(new, forKey: source) } ?? []

    for problem in new where problem.level != .information && !old.contains(problem) {
      let name = MemberNotice.Detail("problem", problem.kind.rawValue)
      log(MemberNotice(problem.level, problem.title, problem.details + [name]))
    }
    let ended = Set(old.filter { $0.level != .information }.map(\.kind))
    for kind in ended.subtracting(new.map(\.kind)) {
      log(MemberNotice(.information, "a problem has ended", [.init("problem", kind.rawValue)]))
    }
  }

  package func isReported(_ kind: Problem.Kind) -> Bool {
    reported.withLock { $0.values.joined().contains { $0.kind == kind } }
  }

  /// Returns all problems, the most severe first. It does no I/O.
  package func problems(of member: Member) -> [Problem] {
    let all = Self.replicaProblems(of: member) + reported.withLock { Array($0.values.joined()) }
    return Problem.Kind.allCases.flatMap { kind in all.filter { $0.kind == kind } }
  }

  func register(_ member: Member, in registry: MetricRegistry) {
    registry.collected("keelson_problem", help: "1 while the member has the problem.") {
      let present = Set(self.problems(of: member).map(\.kind))
      return Problem.Kind.allCases.map {
        ([("problem", ByteString($0.rawValue))], present.contains($0) ? 1 : 0)
      }
    }
    registry.computed(
      "keelson_disk_stalled", help: "1 while the log or the engine has stopped completing writes."
    ) { member.stalledStorage == nil ? 0 : 1 }
  }

  /// Reads the replica's state, so that probes never lag behind it. The replica logs its changes.
  private static func replicaProblems(of member: Member) -> [Problem] {
    var found: [Problem] = []
    let alarms = member.alarms.map(\.kind)
    if !member.hasLeader {
      let advice =
        member.isHung
        ? "This member hangs. Check its disk."
        : "Writes and most reads wait until a majority of the members is connected."
          + " Start the missing members. If they are lost, see docs/operate/recover-a-cluster.md."
      found.append(Problem(.noLeader, .error, "there is no leader", advice: advice))
    }
    if member.isSplit {
      let advice =
        "Both sides may accept writes. Stop the members of the unwanted history. See docs/operate/recover-a-cluster.md."
      found.append(
        Problem(.twoHistories, .error, "another member has a different history", advice: advice))
    }
    if alarms.contains(.corrupt) {
      let advice = "A member’s data differs. It serves nothing until it agrees with the others."
      found.append(Problem(.dataCorruption, .error, "alarm activated: CORRUPT", advice: advice))
    } else if member.isQuarantined {
      found.append(Problem(.dataCorruption, .error, "the member's data has not been verified yet"))
    }
    if alarms.contains(.noSpace) {
      let advice =
        "It accepts only reads and deletions. Raise --quota-backend-bytes, or delete what"
        + " 'keelsonctl kube usage' shows. If automatic compaction is off, only"
        + " 'keelsonctl compaction REVISION' then frees the space, and ends the history there."
      found.append(Problem(.storeFull, .error, "the store is full", advice: advice))
    }
    if member.peers.contains(where: { !$0.isConnected }) {
      let remedy = "Start it, or check its log and the network."
      let advice = member.hasLeader ? remedy + " The other members go on serving." : remedy
      found.append(
        Problem(.peerUnreachable, .warning, "a member cannot be reached", advice: advice))
    }
    return found
  }
}
