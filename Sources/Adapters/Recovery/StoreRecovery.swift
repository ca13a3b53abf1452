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
    case controllerManager
    case budget(ByteString)
    /// The harms that the losses need allowed.
    case losses(Set<Harm>)
    case droppedField(ByteString)
    case changedSincePreview

    var message: ByteString {
      switch self {
      case .controllerManager: ByteString(ControllerManagerCheck.advice)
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

  let request: RecoveryRequest
  let keys: EncryptionKeys
  let store: any WritableObjectStore
  let history: DecryptedHistory
  /// The advice for older states than the history has, if the store has no backups.
  let olderStates: String
  /// Opens the store's own backups, if it has any. It is called only if the history does not suffice.
  package var openBackups: () async throws -> (archive: Archive, own: TimelineID)? = { nil }
  /// Whether the members are known to have the key of a value that `keys` cannot decrypt.
  package var membersDecrypt: (StoredRecord) -> Bool = { _ in false }

  /// How long controllers get to react before the written objects are read again.
  private static let settleTime = Duration.seconds(2)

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
    var (goal, findings) =
      if let undo = request.undo {
        try await findWrites(undo, in: origin)
      } else {
        try await findObjects(in: origin)
      }
    goal.overwrites = request.overwrites
    return try await prepare(goal, findings, expecting: request.expectedPlan)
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
    return try await prepare(goal, earlier.findings, expecting: earlier.report.digest)
  }

  private func prepare(_ goal: RecoveryGoal, _ findings: Findings, expecting expected: ByteString?)
    async throws -> Preparation
  {
    var goal = goal
    goal.allowed = request.allowedHarms
    let live = try await LiveState(for: goal, in: store, history, membersDecrypt: membersDecrypt)
    let plan = RecoveryPlan(from: live, to: goal)

    var warnings = findings.warnings
    if !plan.losses.isEmpty {
      let losses = plan.losses.joined(separator: ", ")
      warnings.append("warning: replacing a live object could delete \(losses)")
    }

    let manager = ControllerManagerCheck(store: store, history: history)
    var refusal = request.isForced ? nil : try await obstacle(to: plan, manager)
    if !request.isForced, refusal != .controllerManager,
      try await manager.remembersDeletion(of: plan.ownership.unknown, orOf: [])
    {
      warnings.append(ControllerManagerCheck.warning)
    }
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
    return Preparation(plan: plan, report: report, goal: goal, findings: findings)
  }

  /// It precedes the harms, because `--force` skips these checks too.
  private func obstacle(to plan: RecoveryPlan, _ manager: ControllerManagerCheck) async throws
    -> Refusal?
  {
    if try await manager.remembersDeletion(of: plan.ownership.revived, orOf: plan.ownership.owners)
    {
      return .controllerManager
    }
    return await plan.budgetRefusal(in: store).map(Refusal.budget)
  }

  private func harm(of plan: RecoveryPlan) async throws -> Refusal? {
    let allowed = request.allowedHarms
    guard plan.harms.isSubset(of: allowed) else { return .losses(plan.harms) }
    if allowed.contains(.droppedFields) { return nil }
    return try await plan.droppedField(in: store).map(Refusal.droppedField)
  }

  /// Writes the objects, checks that they stay, and returns the outcome for each.
  /// - Parameter preparation: afterwards its plan has the outcomes so far, also after an error.
  package func execute(_ preparation: inout Preparation) async throws -> RecoveryReport {
    let stamp = RequestStamp(
      seconds: LinuxClock().wallTime().seconds, random: .random(in: 0 ... .max))
    try await preparation.plan.execute(in: store, at: stamp)
    try await Task.sleep(for: Self.settleTime)
    try await preparation.plan.confirm(in: store)

    var report = preparation.report
    report.describe(preparation.plan, showsContents: request.showsContents)
    return report
  }
}
