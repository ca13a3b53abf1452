internal import KeelsonEtcdProtocol
public import KeelsonPrimitives

/// Cluster and maintenance calls. They go to the client's current endpoint. To address a specific member, create a
/// client with only its endpoint.
extension StoreClient {
  /// Lists the members of the cluster.
  /// - Parameters:
  ///   - isSerializable: whether the member may respond from its local state, which can be stale.
  ///   - timeout: how long the call may take.
  public func members(
    isSerializable: Bool = false, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> MembersResponse {
    var request = Etcdserverpb_MemberListRequest()
    request.linearizable = !isSerializable
    return MembersResponse(
      try await call(Method.memberList, request, repeating: .always, timeout: timeout))
  }

  /// Adds a member, which must then be started. Returns the new member and the full membership.
  ///
  /// - Parameters:
  ///   - peerURLs: where the other members reach the new one.
  ///   - isLearner: whether it joins as a non-voting learner.
  ///   - promotesWhenReady: whether the learner is promoted as soon as it has caught up. Only Keelson supports
  ///     this; other servers need `promoteMember`.
  ///   - timeout: how long the call may take.
  public func addMember(
    peerURLs: [String], isLearner: Bool = false, promotesWhenReady: Bool = false,
    timeout: Timeout = .standard
  ) async throws(KeelsonError) -> MemberAddedResponse {
    var request = Etcdserverpb_MemberAddRequest()
    request.peerUrls = peerURLs
    request.isLearner = isLearner
    return MemberAddedResponse(
      try await call(
        Method.memberAdd, request, repeating: .unsent, timeout: timeout,
        metadata: promotesWhenReady ? [("keelson-promote-when-ready", "true")] : []))
  }

  /// Removes a member permanently, and returns the remaining members.
  public func removeMember(
    _ member: MemberID, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> MembersResponse {
    var request = Etcdserverpb_MemberRemoveRequest()
    request.id = member.rawValue
    let response: Etcdserverpb_MemberRemoveResponse = try await call(
      Method.memberRemove, request, repeating: .unsent, timeout: timeout)
    return MembersResponse(header: response.header, response.members)
  }

  /// Promotes a learner that has caught up to a voting member, and returns all members.
  public func promoteMember(
    _ member: MemberID, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> MembersResponse {
    var request = Etcdserverpb_MemberPromoteRequest()
    request.id = member.rawValue
    let response: Etcdserverpb_MemberPromoteResponse = try await call(
      Method.memberPromote, request, repeating: .unsent, timeout: timeout)
    return MembersResponse(header: response.header, response.members)
  }

  /// Replaces a member's peer URLs, and returns all members.
  public func updateMember(
    _ member: MemberID, peerURLs: [String], timeout: Timeout = .standard
  ) async throws(KeelsonError) -> MembersResponse {
    var request = Etcdserverpb_MemberUpdateRequest()
    request.id = member.rawValue
    request.peerUrls = peerURLs
    // The update is idempotent, so it is safe to retry.
    let response: Etcdserverpb_MemberUpdateResponse = try await call(
      Method.memberUpdate, request, repeating: .always, timeout: timeout)
    return MembersResponse(header: response.header, response.members)
  }

  /// Returns the status of the member.
  public func status(timeout: Timeout = .standard) async throws(KeelsonError) -> StatusResponse {
    StatusResponse(
      try await call(
        Method.status, Etcdserverpb_StatusRequest(), repeating: .always, timeout: timeout))
  }

  /// Transfers leadership to another member. The request must be sent to the current leader.
  /// - Throws: `failedPrecondition` if the target cannot become leader.
  @discardableResult
  public func moveLeader(
    to member: MemberID, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> MoveLeaderResponse {
    var request = Etcdserverpb_MoveLeaderRequest()
    request.targetID = member.rawValue
    return MoveLeaderResponse(
      try await call(Method.moveLeader, request, repeating: .unsent, timeout: timeout))
  }

  /// Validates, starts or cancels a downgrade of the cluster.
  /// - Parameters:
  ///   - step: which of the three to do.
  ///   - version: the target version, such as `3.6`; unused for `cancel`.
  ///   - timeout: how long the call may take.
  public func downgrade(
    _ step: DowngradeStep, to version: String = "", timeout: Timeout = .standard
  ) async throws(KeelsonError) -> DowngradeResponse {
    var request = Etcdserverpb_DowngradeRequest()
    request.action =
      switch step {
      case .validate: .validate
      case .enable: .enable
      case .cancel: .cancel
      }
    request.version = version
    return DowngradeResponse(
      try await call(Method.downgrade, request, repeating: .unsent, timeout: timeout))
  }

  /// Returns the hash of the key-value history up to `revision`; zero means the current revision.
  public func hashKV(
    at revision: Revision = .zero, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> HashKVResponse {
    var request = Etcdserverpb_HashKVRequest()
    request.revision = revision.rawValue
    return HashKVResponse(
      try await call(Method.hashKV, request, repeating: .always, timeout: timeout))
  }

  /// Returns the hash of the member's whole database.
  public func hash(timeout: Timeout = .standard) async throws(KeelsonError) -> HashResponse {
    HashResponse(
      try await call(Method.hash, Etcdserverpb_HashRequest(), repeating: .always, timeout: timeout))
  }

  /// Lists the active alarms.
  public func alarms(timeout: Timeout = .standard) async throws(KeelsonError) -> AlarmResponse {
    AlarmResponse(
      try await call(
        Method.alarm, Etcdserverpb_AlarmRequest(), repeating: .always, timeout: timeout))
  }

  /// Disarms an alarm.
  @discardableResult
  public func disarm(
    _ alarm: Alarm, timeout: Timeout = .standard
  ) async throws(KeelsonError) -> AlarmResponse {
    var request = Etcdserverpb_AlarmRequest()
    request.action = .deactivate
    request.memberID = alarm.message.memberID
    request.alarm = alarm.message.alarm
    return AlarmResponse(
      try await call(Method.alarm, request, repeating: .idempotent, timeout: timeout))
  }

  /// Disarms all alarms, and returns them.
  @discardableResult
  public func disarmAll(
    timeout: Timeout = .standard
  ) async throws(KeelsonError) -> AlarmResponse {
    let standing = try await alarms(timeout: timeout)
    var response = AlarmResponse(Etcdserverpb_AlarmResponse())
    response.message.header = standing.message.header
    for alarm in standing.alarms {
      let one = try await disarm(alarm, timeout: timeout)
      response.message.header = one.message.header
      response.message.alarms += one.message.alarms
    }
    return response
  }

  /// Defragments the member, which returns unused space to the file system.
  @discardableResult
  public func defragment(
    timeout: Timeout = .standard
  ) async throws(KeelsonError) -> DefragmentResponse {
    DefragmentResponse(
      try await call(
        Method.defragment, Etcdserverpb_DefragmentRequest(), repeating: .unsent, timeout: timeout))
  }

  /// Performs a gRPC health check of a service. An empty name means the whole server.
  public func isServing(
    _ service: String = "", timeout: Timeout = .standard
  ) async throws(KeelsonError) -> Bool {
    var request = Grpc_Health_V1_HealthCheckRequest()
    request.service = service
    let response: Grpc_Health_V1_HealthCheckResponse = try await call(
      Method.health, request, repeating: .always, timeout: timeout)
    return response.status == .serving
  }

  /// Checks the cluster's health with a linearizable read, which needs a leader and a quorum.
  /// - Returns: the latency of the read.
  /// - Throws: the read's error, or `outOfSpace` or `dataLoss` while an alarm is active.
  @discardableResult
  public func checkHealth(timeout: Timeout = .standard) async throws(KeelsonError) -> Duration {
    let begin = ContinuousClock.now
    do throws(KeelsonError) {
      _ = try await range(RangeRequest(.key("health")), timeout: timeout)
    } catch {
      // Permission is checked after the quorum has confirmed the read, so a denial still means healthy.
      guard error.code == .permissionDenied else { throw error }
    }
    let elapsed = ContinuousClock.now - begin
    var names: [String] = []
    for alarm in try await alarms(timeout: timeout).alarms {
      switch alarm.kind {
      case .outOfSpace: names.append("NOSPACE")
      case .corrupt: names.append("CORRUPT")
      case .unknown: names.append("UNKNOWN")
      }
    }
    guard names.isEmpty else {
      throw KeelsonError(
        names.contains("CORRUPT") ? .dataLoss : .outOfSpace,
        "Active Alarm(s): " + names.joined(separator: ", "))
    }
    return elapsed
  }
}
