internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Sends the steps of a plan through an API server's write path, into a staged store.
struct UserRequests {
  enum Outcome {
    case complete
    /// A replacement was refused after its deletion, so the other steps must be staged anew.
    case halfStaged
    /// An object has changed since the plan was made.
    case outdated
  }

  private struct Refusal: Error {
    let conflict: RecoveryConflict
  }

  /// The UIDs of the objects that return, by their old ones.
  var successors: [ByteString: ByteString] = [:]
  /// The steps that the plan has no order for, owners first.
  var dependents: [Int] = []
  /// By the indexes of their steps.
  private(set) var written: [Int: StoredRecord] = [:]
  /// The names of the objects that were to return and do not, by their old UIDs.
  private var missing: [ByteString: ByteString] = [:]

  private let staged: StagedStore
  private let admission: any WriteAdmission
  private let writer: ObjectWriter
  private let client: UserUndo.Client
  private let table: ResourceTable
  private var options = WriteOptions()

  init(
    over store: any WritableObjectStore, by client: UserUndo.Client, _ table: ResourceTable,
    isPreview: Bool
  ) throws {
    self.client = client
    self.table = table
    staged = StagedStore(over: store, bytesMax: 4 * BatchLimits.bytesMax)
    admission = try client.admission(staged)
    writer = ObjectWriter(staged, admission: admission, checksCRDs: true) {
      [stamp = client.stamp] in
      stamp().seconds
    }
    options.isPreview = isPreview
    options.requester = admission.user
    options.fieldManager = "keelson"
  }

  func transaction() throws -> RecordTransaction {
    do { return try staged.transaction() } catch {
      throw SourceFailure(
        "nothing was written, because the changes do not fit into one transaction: select fewer")
    }
  }

  /// Stages the steps in their order, and turns those that are refused into conflicts.
  mutating func stage(_ plan: inout RecoveryPlan) async throws -> Outcome {
    for index in order(of: plan) {
      let step = plan.steps[index]
      if step.changesStore {
        guard try await staged.record(step.key)?.modRevision == step.live?.modRevision else {
          return .outdated
        }
        do {
          try await stage(step, at: index)
        } catch let refusal as Refusal {
          plan.steps[index].action = .conflict(refusal.conflict)
          if staged.knownRecord(step.key)?.modRevision != step.live?.modRevision {
            return .halfStaged
          }
        }
      }

      if case .conflict = plan.steps[index].action, let uid = step.object.metadata?.uid,
        step.live?.uid != uid
      {
        missing[uid] = step.title
      }
    }
    return .complete
  }

  /// The plan's order is made for writes without admission, where a binding needs no role.
  private func order(of plan: RecoveryPlan) -> [Int] {
    let planned = plan.order.transactions.flatMap(\.indexes)
    let isBinding = { (index: Int) in
      plan.steps[index].isWritten && plan.steps[index].type.isA(.roleBindings)
    }

    let all = planned + dependents
    return all.filter { !isBinding($0) } + all.filter(isBinding)
  }

  private mutating func stage(_ step: RecoveryStep, at index: Int) async throws {
    if step.action == .delete { return try await delete(step) }
    if step.isCancellation { throw Refusal(conflict: .needsAdministrator(.termination)) }
    // The garbage collector would delete the dependent again.
    if let owner = step.object.metadata?.owners.lazy.compactMap({ [missing] in missing[$0.uid] })
      .first
    {
      throw Refusal(conflict: .ownerIsGone(owner))
    }

    let body: Value?
    if step.isRevived {
      if let conflict = step.object.needForIdentity { throw Refusal(conflict: conflict) }
      body = step.object.bodyOfCreation(successors: successors)
    } else {
      body = step.object.record.object?.renamingOwners(successors)
    }
    guard let body else { throw Refusal(conflict: .needsAdministrator(.unknownFields)) }

    if step.isReplacement {
      try await delete(step)
      guard staged.knownRecord(step.key) == nil else {
        throw Refusal(conflict: .needsAdministrator(.replacement))
      }
    }
    try await put(body, of: step)
    try await restoreFieldManagers(of: step)

    written[index] = staged.knownRecord(step.key)
    if step.isRevived, let uid = step.object.metadata?.uid {
      successors[uid] = written[index]?.uid
    }
  }

  // MARK: Requests

  private func delete(_ step: RecoveryStep) async throws {
    try await send(nil, to: step.reference) { () throws(APIError) in
      try WriteRequest(deleting: step.reference, options: options, kinds: table, at: client.stamp())
    }
  }

  private func put(_ content: Value, of step: RecoveryStep) async throws {
    var object = step.reference
    object.version = ResourceTable.groupAndVersion(content.string("apiVersion")).1
    let live = staged.knownRecord(step.key)
    let body = content.withMetadata { metadata in
      metadata["resourceVersion"] = live.map { .string(ByteString($0.modRevision.rawValue)) }
    }
    try await send(body, to: object) { () throws(APIError) in
      try WriteRequest(
        live == nil ? .create : .update, type: object.type, version: object.version,
        namespace: object.namespace, name: live == nil ? "" : object.name, body: body,
        options: options, kinds: table, at: client.stamp())
    }
  }

  /// - Parameter body: nil for a deletion.
  private func send(
    _ body: Value?, to object: ObjectReference, _ makeRequest: () throws(APIError) -> WriteRequest
  ) async throws {
    var request: WriteRequest
    do { request = try makeRequest() } catch {
      throw Refusal(conflict: .refusedByStore(error.explanation))
    }
    if let policies = admission.policies {
      request.policies = policies
    }

    do throws(WriteFailure) {
      _ = try await writer.execute(
        ObjectWrite(request: request, object: object, body: body),
        replacing: .found(staged.knownRecord(object.key)))
    } catch {
      if case .store(let failure) = error { throw failure }
      throw Refusal(conflict: .refusedByStore(error.explanation))
    }
  }

  /// Gives the fields back to their managers, as an update of `managedFields` alone would. Otherwise
  /// the next server-side apply of Helm or Flux would conflict with the undo.
  private func restoreFieldManagers(of step: RecoveryStep) async throws {
    let entries = (step.object.record.object?.list("metadata", "managedFields") ?? []).filter {
      !step.isRevived || $0["subresource"] != "status"
    }
    guard !entries.isEmpty, client.mayUpdate(step.reference),
      let record = staged.knownRecord(step.key), record.modRevision != step.live?.modRevision,
      let object = record.object?.withMetadata({ $0["managedFields"] = .array(entries) })
    else { return }

    let value = try ObjectCodec.encodeForStorage(object, step.type).bytes
    _ = try await staged.commit(
      RecordTransaction(record.key, changedAt: record.modRevision, value: value))
  }
}
