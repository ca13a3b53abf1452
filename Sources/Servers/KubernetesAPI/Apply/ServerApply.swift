internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
internal import KeelsonManifests
internal import KeelsonPrimitives
internal import KeelsonStoredObjects
internal import Synchronization

/// An atomic apply by a member, on behalf of a user.
struct ServerApply: Sendable {
  let store: MemberObjectStore
  let user: UserInfo
  let audit: ObjectAudit?
  /// Throws unless the user may make a request.
  var check: @Sendable (AuthorizationAttributes) throws(APIError) -> Void = { _ in }
  /// The request's authorizer, if there is a request.
  var authorizer: (any Authorizer)?

  /// - Parameter beforePlan: runs before the first plan and after each conflict.
  func run(
    _ request: AtomicRequest, _ files: [LoadedFile],
    beforePlan: @escaping () throws(APIError) -> Void = {}
  ) async throws(APIError) -> ApplyResult {
    var apply = AtomicApply(
      request, to: store, by: user.name, now: { RequestStamp.currentSeconds },
      random: { LinuxEntropy().next() })
    apply.history = MemberHistory(store: store)
    apply.admission = { staged, chargesEachObject throws(APIError) in
      try beforePlan()
      audit?.discardPlan()
      var admission = try ServerAdmission(self, staged)
      admission.chargesEachObject = chargesEachObject
      return admission
    }
    do throws(APIError) {
      try store.hold(MemoryEstimate.apply(files: files.map(\.bytes)), for: AtomicRequest.path)
      try await store.catchUp()
      let result = try await apply.run(files)
      if !result.errors.isEmpty, result.objects.isEmpty, let failure = store.failure {
        throw failure
      }
      // The step that records the failure of a hook has written its deletions.
      let isRefused = request.isAtomic && result.revision == nil
      await audit?.finish(failure: isRefused ? result.failure : nil)
      return result
    } catch {
      await audit?.finish(failure: store.failure ?? error)
      throw store.failure ?? error
    }
  }

  func report(_ request: AtomicRequest) async throws(APIError) -> Value {
    try await store.catchUp()
    let admission = try ServerAdmission(self, StagedStore(over: store))
    do throws(APIError) {
      var report = ApplySetReport(in: store, for: admission)
      report.visibleNamespaces = visibleNamespaces
      report.recordHistory = MemberHistory(store: store)
      let response = try await report.response(to: request)
      await audit?.finish(failure: nil)
      return request.applySet?.parent == ApplySet.ofFolder.parent
        ? addingFolderStatus(to: response) : response
    } catch {
      await audit?.finish(failure: nil)
      throw store.failure ?? error
    }
  }

  /// Returns the namespaces that a filtered list of a collection may show (ADR 31).
  private func visibleNamespaces(of collection: ObjectReference) -> [ByteString] {
    let request = collection.access("list")
    guard let roles = store.context.access.roles,
      roles.query({ $0.mayFilter(request, for: user) }), (try? check(request.listVisible)) != nil
    else { return [] }
    return roles.query { $0.candidateNamespaces(for: request, of: user) }.sorted()
  }

  /// Adds how far this member has applied its manifests folder to the status of the folder's set.
  private func addingFolderStatus(to report: Value) -> Value {
    guard let set = report["set"] else { return report }
    let summary = store.context.manifestsSummary.withLock { $0 }
    return report.with(
      "set", set.with("folder", .string(summary ?? "this member has no --manifests-dir")))
  }
}
