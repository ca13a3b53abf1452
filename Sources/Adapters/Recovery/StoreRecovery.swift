internal import KeelsonAPIMachinery
package import KeelsonArchive
package import KeelsonEncryption
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
package import KeelsonObjectRecovery
package import KeelsonPrimitives
package import KeelsonSerialization
package import KeelsonStoredObjects

/// Runs `recover` and `undo`. keelsonctl runs it on the etcd API, and a member on its own store.
package struct StoreRecovery {
  package enum Origin {
    case history
    case snapshot(BackupHistory, name: String)
    /// `own` is the timeline under which the store is archived, if it has one.
    case archive(Archive, own: TimelineID?)
  }

  /// The planned writes, which `execute` makes.
  package struct Preparation {
    package fileprivate(set) var plan: RecoveryPlan
    package let report: RecoveryReport
    fileprivate let goal: RecoveryGoal
    fileprivate let findings: Findings
    /// The store's revision before the search.
    fileprivate let revision: Revision?
  }

  /// The name of what was searched and, for a backup target, the newest state that objects came from.
  struct Findings {
    var source: String
    var moment: (revision: Revision, time: WallTime)?
    var warnings: [ByteString] = []
    var surroundings: RecoveryReport.Surroundings?
    var period: RecoveryReport.Period?
  }

  /// Why nothing may be written.
  private enum Refusal: Equatable {
    case budget(ByteString)
    /// The harms that the losses need allowed.
    case losses(Set<Harm>)
    case droppedField(ByteString)
    case changedSincePreview

    var message: ByteString {
      switch self {
      case .budget(let reason): "nothing was written: \(reason)"
      case .losses(let harms):
        "nothing was written, because other objects could be deleted: save or detach them, and add "
          + (harms.contains(.erasedVolume) ? "--force --delete-volumes" : "--force")
      case .droppedField(let loss):
        "nothing was written, because \(loss); \(Harm.droppedFields.flag) allows that"
      case .changedSincePreview:
        "nothing was written, because the objects have changed since the preview; try again"
      }
    }
  }

  var request: RecoveryRequest
  let keys: EncryptionKeys
  let store: any WritableObjectStore
  let history: DecryptedHistory
  /// The advice for older states than the history has, if the store has no backups.
  let olderStates: String
  /// Opens the store's own backups, if it has any. It is called only if the history does not suffice.
  package var openBackups: () async throws -> (archive: Archive, own: TimelineID)? = { nil }
  /// Whether the members are known to have the key of a value that `keys` cannot decrypt.
  package var membersDecrypt: (StoredRecord) -> Bool = { _ in false }

  /// - Parameter history: that of `store`, with the values as they are stored.
  package init(
    _ request: RecoveryRequest, in store: any WritableObjectStore, history: any RecordHistory,
    keys: EncryptionKeys, olderStates: String
  ) {
    (self.request, self.store, self.keys, self.olderStates) = (request, store, keys, olderStates)
    self.history = DecryptedHistory(history, keys)
  }

  /// Finds the objects, and compares them with the store.
  package func prepare(from origin: Origin) async throws -> Preparation {
    let revision = await cluster.revision()
    var (goal, findings) =
      if let undo = request.undo {
        try await findWrites(undo, in: origin)
      } else {
        try await findObjects(in: origin)
      }
    goal.overwrites = request.overwrites
    goal.allowed = request.allowedHarms
    goal.isForced = request.isForced
    return try await prepare(goal, findings, after: revision, expecting: request.expectedPlan)
  }

  /// Compares the same objects with the store again. Their history may be compacted by now.
  package func prepare(again earlier: Preparation) async throws -> Preparation {
    let table = try await store.table()
    let written = earlier.plan.steps.filter(\.changesStore).map(\.reference)
    let crds = Set(written.filter { $0.type.isA(.customResourceDefinitions) }.map(\.name))
    for object in written
    where table.type(ofKey: object.key) == nil && !crds.contains(object.type.qualifiedName) {
      throw SourceFailure(
        "nothing was written, because the CRD of \(object.title) has been deleted")
    }

    var goal = earlier.goal
    goal.addKinds(of: table)
    return try await prepare(
      goal, earlier.findings, after: earlier.revision, expecting: earlier.report.digest)
  }

  private func plan(towards goal: RecoveryGoal) async throws -> RecoveryPlan {
    let live = try await LiveState(for: goal, in: store, history, membersDecrypt: membersDecrypt)
    return RecoveryPlan(from: live, to: goal)
  }

  private func prepare(
    _ goal: RecoveryGoal, _ findings: Findings, after revision: Revision?,
    expecting expected: ByteString?
  ) async throws -> Preparation {
    let plan = try await plan(towards: goal)
    let report = try await report(on: plan, findings, expecting: expected)
    return Preparation(
      plan: plan, report: report, goal: goal, findings: findings, revision: revision)
  }

  /// Describes a plan, and says why it must not run, if so.
  func report(on plan: RecoveryPlan, _ findings: Findings, expecting expected: ByteString?)
    async throws -> RecoveryReport
  {
    var warnings = findings.warnings
    if !plan.losses.isEmpty {
      let losses = plan.losses.joined(separator: ", ")
      warnings.append("warning: replacing a live object could delete \(losses)")
    }

    var refusal = request.isForced ? nil : await plan.budgetRefusal(in: store).map(Refusal.budget)
    if refusal == nil {
      refusal = try await harm(of: plan)
    }
    if refusal == nil, let expected, expected != plan.digest {
      refusal = .changedSincePreview
    }

    var report = RecoveryReport(
      source: ByteString(findings.source), objects: [], omissions: [], notes: [],
      warnings: warnings,
      refusal: refusal?.message, digest: plan.digest, surroundings: findings.surroundings,
      period: findings.period)
    report.describe(plan, showsContents: request.showsContents)
    return report
  }

  private func harm(of plan: RecoveryPlan) async throws -> Refusal? {
    let allowed = request.allowedHarms
    guard plan.harms.isSubset(of: allowed) else { return .losses(plan.harms) }
    if allowed.contains(.droppedFields) { return nil }
    return try await plan.droppedField(in: store).map(Refusal.droppedField)
  }

  /// Writes the objects, checks that they stay, and returns the outcome for each.
  /// - Parameter preparation: afterwards its plan has the outcomes so far, also after an error.
  /// - Parameter admit: gets each plan that is made on the way, before that runs.
  package func execute(
    _ preparation: inout Preparation, admit: @escaping (RecoveryPlan) throws -> Void = { _ in }
  ) async throws -> RecoveryReport {
    var execution = RecoveryExecution(
      of: preparation.plan, towards: preparation.goal, after: preparation.revision, in: cluster
    ) { goal in
      let plan = try await plan(towards: goal)
      if try await harm(of: plan) != nil {
        throw SourceFailure("the objects have changed since the preview")
      }
      try admit(plan)
      return plan
    }
    do {
      defer { preparation.plan = execution.outcome }
      try await execution.run()
    }

    var report = preparation.report
    report.describe(preparation.plan, showsContents: request.showsContents)
    return report
  }

  private var cluster: LiveCluster {
    LiveCluster(store: store, history: history) {
      RequestStamp(seconds: LinuxClock().wallTime().seconds, random: .random(in: 0 ... .max))
    } pause: {
      try await Task.sleep(for: $0)
    }
  }
}
