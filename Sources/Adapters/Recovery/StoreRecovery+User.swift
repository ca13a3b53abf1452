package import KeelsonObjectRecovery
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

extension StoreRecovery {
  /// How often an undo is planned after others have changed its objects.
  private static let userAttemptsMax = 8

  /// Runs an undo with a user's own rights. The history must be a `VisibleHistory`.
  /// - Parameter willCommit: called before the write.
  package func undo(_ undo: UndoRequest, by client: UserUndo.Client, willCommit: () -> Void)
    async throws -> RecoveryReport
  {
    var (goal, findings) = try await findWrites(undo, in: .history)
    goal.overwrites = request.overwrites
    goal.allowed = request.allowedHarms

    for _ in 0..<Self.userAttemptsMax {
      var run = try await UserUndo(
        towards: goal, in: store, history, by: client, isPreview: request.isDryRun)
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
}
