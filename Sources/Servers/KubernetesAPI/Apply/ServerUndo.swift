internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonEncryption
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMemory
internal import KeelsonObjectRecovery
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonRegistry
internal import KeelsonStoredObjects

/// An undo in one namespace, with the rights of a user who may read its history (ADR 60).
struct ServerUndo: Sendable {
  /// Treats each write as a request of the user.
  let apply: ServerApply
  let authorizer: ObjectAuthorizer
  let namespace: ByteString

  private var store: MemberObjectStore { apply.store }

  func run(_ request: RecoveryRequest) async throws(APIError) -> RecoveryReport {
    guard var undo = request.undo, undo.namespace ?? namespace == namespace else {
      throw .badRequest("the body must be an undo in the namespace of the URL")
    }
    undo.namespace = namespace
    if request.usesBackups || request.timeline != nil {
      throw APIError(403, "Forbidden", ByteString(Self.backupsRefusal))
    }

    try await store.catchUp()
    do throws(APIError) {
      let report = try await store.recovering { try await self.run(undo, request) }
      let refusal = report.refusal.map { APIError(409, "Conflict", $0) }
      await apply.audit?.finish(failure: refusal)
      return report
    } catch {
      await apply.audit?.finish(failure: error)
      throw error
    }
  }

  private static let backupsRefusal: String =
    "only an administrator with the verb recover on history can undo from the backups"

  private func run(_ undo: UndoRequest, _ request: RecoveryRequest) async throws -> RecoveryReport {
    var recovery = StoreRecovery(
      request, in: store, history: MemberHistory(store: store),
      keys: store.context.store.encryption.keys ?? .none, olderStates: "")
    recovery.openBackups = { throw SourceFailure(Self.backupsRefusal) }

    let client = UserUndo.Client { staged in
      apply.audit?.discardPlan()
      var admission = try ServerAdmission(apply, staged)
      admission.chargesEachObject = true
      admission.updateVerb = "update"
      return admission
    } mayUpdate: {
      authorizer.decision(on: $0.access("update")) == .allowed
    } stamp: {
      .now
    }
    return try await recovery.undo(undo, within: visibleHistory(), by: client) {
      store.memory.stopRefusing()
    }
  }

  /// Returns the history of the collections that the user may list, since the namespace's creation.
  /// An earlier namespace of its name may have been another tenant's.
  private func visibleHistory() throws(APIError) -> VisibleHistory {
    var prefixes: [Bytes] = []
    for type in try store.context.kinds.refresh().table.types where type.isNamespaced {
      let collection = ObjectReference(type, namespace: namespace, name: "")
      switch authorizer.decision(on: collection.access("list")) {
      case .allowed:
        try apply.audit?.recordRead("list", collection)
        prefixes.append(type.prefix(namespace: namespace))
      case .denied: break
      // Its objects would seem not to have changed.
      case .failed(let error, _): throw error
      }
    }

    let creation = store.context.reads.creation(of: namespace)
    guard creation != .zero else { throw .notFound(.namespaces, namespace) }
    return VisibleHistory(MemberHistory(store: store), of: prefixes, from: creation)
  }
}
