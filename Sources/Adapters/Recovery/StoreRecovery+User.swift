package import KeelsonObjectRecovery
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

extension StoreRecovery {
  /// How often an undo is planned after others have changed its objects.
  private static let userAttemptsMax = 8

  /// Runs an undo with a user's own rights.
  /// - Parameter visible: the part of the history that the user may read.
  /// - Parameter willCommit: called before the write.
  package func undo(
    _ undo: UndoRequest, within visible: VisibleHistory, by client: UserUndo.Client,
    willCommit: () -> Void
  ) async throws -> RecoveryReport {
    var own = StoreRecovery(request, in: store, history: visible, keys: keys, olderStates: "")
    own.openBackups = openBackups
    var (goal, findings) = try await own.findWrites(undo, in: .history)
    if try await hasHiddenParts(goal, undo, in: findings.period, outside: visible.scope) {
      goal.noteHiddenParts()
    }
    goal.overwrites = request.overwrites
    goal.allowed = request.allowedHarms

    for _ in 0..<Self.userAttemptsMax {
      var run = try await UserUndo(
        towards: goal, in: store, history, showing: visible.scope, by: client,
        isPreview: request.isDryRun)
      var report = try await report(on: run.plan, findings, expecting: request.expectedPlan)
      if request.isDryRun || report.refusal != nil { return report }

      willCommit()
      guard try await run.commit() else { continue }
      try await run.confirm { try await Task.sleep(for: $0) }
      report.describe(run.plan, showsContents: request.showsContents)
      return report
    }
    throw SourceFailure("nothing was written, because others kept changing the objects; try again")
  }

  /// Repeats the search as an administrator. The user learns only whether it finds more.
  private func hasHiddenParts(
    _ goal: RecoveryGoal, _ undo: UndoRequest, in period: RecoveryReport.Period?,
    outside visible: KeyScope
  ) async throws -> Bool {
    var whole = self
    // The user's period starts no earlier than the namespace.
    whole.request.moment = period.map { .revision($0.start) }
    let isNarrowed =
      request.labelSelector != nil || request.objects.first?.resource != UndoRequest.allResources

    // Only the search for a release reaches beyond the namespace.
    for release in [undo.release]
      + (isNarrowed || undo.release != nil ? [] : goal.releaseNames(in: undo.namespace))
    {
      var selection = undo
      selection.release = release
      // One for another release would be taken for a slip.
      selection.exceptions = release == undo.release ? undo.exceptions : []
      let found = try await whole.findWrites(selection, in: .history).0
      if goal.lacksPart(of: found, outside: visible, isOneCommand: undo.operation != nil) {
        return true
      }
    }
    return false
  }
}
