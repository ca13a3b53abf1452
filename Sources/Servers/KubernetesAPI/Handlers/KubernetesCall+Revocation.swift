internal import KeelsonAPIMachinery
internal import KeelsonAccess
internal import KeelsonDocuments
internal import KeelsonEncryption
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonRequests
internal import KeelsonRevocation
internal import KeelsonStoredObjects

extension KubernetesCall {
  /// How long a revocation waits until all members have applied it.
  private static let confirmationWait = Duration.seconds(5)

  /// Serves `InspectionEndpoint.revoke`, once the request is authorized.
  ///
  /// The user's name is in the query, so that the audit log has it at every level.
  func serveRevocation() throws(APIError) {
    guard request.method == "POST" else {
      throw APIError(405, "MethodNotAllowed", "only POST is supported")
    }
    guard let name = query["user"], !name.isEmpty else { throw .badRequest("user is required") }
    guard query["dryRun"] == nil else { throw .badRequest("a revocation has no dry run") }

    let isEtcdUser = context.member.access.user(AccessName(Bytes(name.utf8))) != nil
    let isKnown = query.flag("allowUnknown") == true || isEtcdUser
    let store = MemberObjectStore(context)
    try enqueue(on: store) { () async throws(APIError) in
      try await store.catchUp()
      let revocation = Revocation(
        of: name, in: store, history: MemberHistory(store: store),
        keys: self.context.store.encryption.keys ?? .none)

      var report: RevocationReport
      do {
        report = try await revocation.run(at: RequestStamp.currentSeconds, isKnown: isKnown)
      } catch {
        throw store.failure ?? APIError(422, "Invalid", "\(error)")
      }
      report.isEtcdUser = isEtcdUser
      report.acceptsUserTokens = self.context.access.authenticator.acceptsUserTokens
      report.unconfirmed = await self.members(notReaching: report.revision)
      self.respond(200, report.value.json)
    }
  }

  private func members(notReaching revision: Revision) async -> [ByteString] {
    let deadline = ContinuousClock.now + Self.confirmationWait
    while true {
      // A member without a name has never started.
      let behind = await context.options.clusterReport().list("members")
        .filter { $0.number("report", "revision") < revision.rawValue }
        .map { $0.string("name") }.filter { !$0.isEmpty }
      if behind.isEmpty || ContinuousClock.now > deadline { return behind }
      try? await Task.sleep(for: .milliseconds(100))
    }
  }
}
