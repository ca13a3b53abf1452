internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonPrimitives

/// Rejects the calls that a member cannot serve without data, without a leader, or as a learner.
extension APIContext {
  /// The metadata key with which a client opts to fail instead of waiting for a leader.
  private static let leaderRequired = "hasleader"

  /// The methods that a learner serves, as in etcd. Ranges must be serializable, which the read path checks.
  private static let learnerMethods: Set<String> = [
    "/etcdserverpb.KV/Range", "/etcdserverpb.KV/RangeStream", "/etcdserverpb.Maintenance/Status",
    "/etcdserverpb.Maintenance/Snapshot", "/keelson.v1.History/Timeline",
    StatusService.reportPath, StatusService.backupTargetPath,
    "/grpc.health.v1.Health/Check",
    "/grpc.health.v1.Health/Watch",
  ]

  /// The methods that a joining member serves before it has received the cluster's data.
  private static let methodsWithoutState: Set<String> = [
    "/etcdserverpb.Maintenance/Status", "/grpc.health.v1.Health/Check",
    "/grpc.health.v1.Health/Watch",
  ]

  /// Returns the error if the member cannot serve the call in its current state. Cost on a healthy voter: one atomic
  /// load.
  func refusal(of call: ServerCall) -> CallStatus? {
    if !member.isRestricted { return nil }
    if !member.hasData {
      if Self.methodsWithoutState.contains(call.path) { return nil }
      return !member.hasLeader && Self.requiresLeader(call) ? .noLeader : .notJoined
    }
    if member.isQuarantined, Self.showsHistory(call) { return .corrupt }
    if member.isLearner, !Self.learnerMethods.contains(call.path) { return .notForLearner }
    if !member.hasLeader, Self.requiresLeader(call) { return .noLeader }
    return nil
  }

  /// Delays a unary call that arrives before the member has joined, up to the request timeout. Streams fail with a
  /// status on which clients reconnect.
  func postpone(
    _ call: ServerCall, _ status: CallStatus, _ again: @escaping @Sendable () -> Void
  ) {
    guard status == .notJoined else { return call.finish(status) }
    member.linearizableRead { result in
      call.execute {
        if case .failure(let error) = result { call.finish(CallStatus(error)) } else { again() }
      }
    }
  }

  /// Returns whether a call reads or writes keys or leases, which a member with corrupt data must not serve.
  /// Administrative calls stay available.
  static func showsHistory(_ call: ServerCall) -> Bool {
    historyServices.contains { call.path.hasPrefix($0) }
  }

  private static let historyServices = [
    "/etcdserverpb.KV/", "/etcdserverpb.Watch/", "/etcdserverpb.Lease/", "/v3lockpb.Lock/",
    "/v3electionpb.Election/", "/etcdserverpb.Maintenance/Snapshot", KVService.batchPath,
    MirrorService.path, HistoryService.versionsPath,
  ]

  static func requiresLeader(_ call: ServerCall) -> Bool {
    call.headers.first(named: ByteString(leaderRequired)) == "true"
  }
}
