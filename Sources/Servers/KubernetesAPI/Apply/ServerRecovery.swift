internal import KeelsonAPIMachinery
internal import KeelsonArchive
internal import KeelsonAuthorization
internal import KeelsonEncryption
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonObjectRecovery
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// A recovery or an undo by a member, with its own keys and backup target.
struct ServerRecovery: Sendable {
  let store: MemberObjectStore
  let audit: ObjectAudit?
  let user: UserInfo
  let authorizer: any Authorizer

  func run(_ request: RecoveryRequest) async throws(APIError) -> RecoveryReport {
    try await store.catchUp()
    return try await store.recovering { try await recover(request) }
  }

  private func recover(_ request: RecoveryRequest) async throws -> RecoveryReport {
    var recovery = StoreRecovery(
      request, in: store, history: MemberHistory(store: store),
      keys: store.context.store.encryption.keys ?? .none,
      olderStates: "to set them up, see docs/operate/set-up-backups.md")
    recovery.openBackups = ownBackups
    var preparation = try await recovery.prepare(from: request.usesBackups ? backups() : .history)
    try admit(preparation.plan.steps)
    if request.isDryRun || preparation.report.refusal != nil {
      await audit?.finish(failure: nil)
      return preparation.report
    }
    store.memory.stopRefusing()
    return try await execute(&preparation, recovery)
  }

  private func admit(_ steps: [RecoveryStep]) throws(APIError) {
    for step in steps {
      try checkVeto(of: "get", step.reference)
      if step.changesStore {
        try checkVeto(of: step.verb, step.reference)
      }
    }
    // The report can show the contents of each object.
    for step in steps {
      try audit?.recordRead("get", step.reference)
    }
  }

  /// The verb `recover` stands in for the roles on each object, but does not overrule a webhook.
  private func checkVeto(of verb: ByteString, _ object: ObjectReference) throws(APIError) {
    try store.checkIsRunning()
    var access = object.access(verb)
    let decision = authorizer.decision(on: access, by: user)
    guard decision.isVeto else { return }

    let reason = authorizer.reason(for: access, of: user)
    // The search has found the object, so the user may not know its name.
    access.name = ""
    let error = decision.blockingFailure ?? access.forbidden(for: user.name, because: reason)
    audit?.recordDenial(of: verb, object, error)
    audit?.finishAtOnce()
    throw error
  }

  private func execute(_ preparation: inout StoreRecovery.Preparation, _ recovery: StoreRecovery)
    async throws -> RecoveryReport
  {
    // A deletion that is under way adds steps, and changes their verbs.
    var announced: [Bytes: RecoveredWrite] = [:]
    func isNew(_ step: RecoveryStep) -> Bool {
      step.changesStore && announced[step.reference.key + step.verb.utf8] == nil
    }
    func announce(_ steps: [RecoveryStep]) throws(APIError) {
      for step in steps {
        let write = RecoveredWrite(verb: step.verb, object: step.reference, revision: step.revision)
        try audit?.record(write, isCommitted: nil)
        announced[step.reference.key + step.verb.utf8] = write
      }
    }
    try announce(preparation.plan.steps.filter(isNew))

    let outcome: Result<RecoveryReport, any Error>
    do {
      let report = try await recovery.execute(&preparation) { plan in
        let added = plan.steps.filter(isNew)
        try admit(added)
        try announce(added)
      }
      outcome = .success(report)
    } catch { outcome = .failure(error) }

    let committed = Set(preparation.plan.steps.filter(\.isCommitted).map(\.reference.key))
    for write in announced.values {
      try audit?.record(write, isCommitted: committed.contains(write.object.key))
    }
    await audit?.finish(failure: nil)
    return try outcome.get()
  }

  private func ownBackups() throws -> (archive: Archive, own: TimelineID)? {
    guard try store.context.options.archive() != nil else { return nil }
    let (archive, own) = try store.context.openBackups()
    return own.map { (archive, $0) }
  }

  private func backups() throws -> StoreRecovery.Origin {
    let (archive, own) = try store.context.openBackups()
    return .archive(archive, own: own)
  }
}

extension MemberObjectStore {
  /// Runs a recovery within this store's memory, and turns its errors into those of the API.
  func recovering(_ body: () async throws -> RecoveryReport) async throws(APIError)
    -> RecoveryReport
  {
    do {
      return try await MemoryLedger.current.withValue(memory) { try await body() }
    } catch let shortage as MemoryShortage {
      throw APIError(shortage)
    } catch {
      throw failure ?? error as? APIError ?? APIError(422, "Invalid", "\(error)")
    }
  }
}

/// What the audit log needs of a step, without the object's contents.
struct RecoveredWrite {
  let verb: ByteString
  let object: ObjectReference
  let revision: Revision
}

extension RecoveryStep {
  /// The verb of the request that would make the same change.
  var verb: ByteString {
    switch action {
    case .create: "create"
    case .delete: "delete"
    default: "update"
    }
  }
}

extension KubernetesContext {
  /// Opens the member's backup target, and returns it with the timeline under which the store is archived.
  func openBackups() throws -> (archive: Archive, own: TimelineID?) {
    guard let archive = try options.archive() else {
      throw APIError.badRequest(
        "this member has no --backup-target, so only the store's history can be read: leave out"
          + " --from-backups. To set up backups, see docs/operate/set-up-backups.md")
    }
    let branch = try store.readRecords(at: [ArchiveBranch.key]).first?.value
    return (archive, member.timeline.map { ArchiveBranch.timeline(of: $0, value: branch) })
  }
}
