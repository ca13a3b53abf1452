internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Checks what else the deletions of an import would delete.
extension ManifestImport {
  /// Checks the prunes and replacements of a staged plan.
  mutating func checkDeletions(_ report: Report) async throws(StoreFailure) {
    if hasDeleted {
      _ = try await checkDeletions(adding: [], report)
    }
  }

  /// Reports the consequences of the staged deletions and of further ones.
  /// - Returns: whether they may go ahead.
  mutating func checkDeletions(adding keys: [Bytes], _ report: Report) async throws(StoreFailure)
    -> Bool
  {
    var findings = try await findings(deleting: [keys])
    if !options.isAllOrNothing {
      // Each replacement has been checked when it was written.
      let pruned = Set(keys)
      findings.losses.removeAll { !pruned.contains($0.origin.key) }
    }

    let remaining = remainingKeys
    let isStreamed = !options.isAllOrNothing
    let check = DeletionCheck(findings, for: objects.admission, isPreview: options.isDryRun) {
      [applied] key in
      remaining.contains(key) || isStreamed && applied.contains(key)
    }
    guard check.errors.isEmpty else {
      fail(check.errors, report)
      return false
    }
    for warning in check.warnings {
      report(.warned(warning))
    }
    return true
  }

  /// - Parameter deletions: see `DependencySurvey.forecast(deleting:)`.
  mutating func findings(deleting deletions: [[Bytes]]) async throws(StoreFailure)
    -> DeletionFindings
  {
    try await loadCRDs()
    // A hook can add a CRD, whose objects an earlier survey has not looked for.
    var current =
      survey.take().flatMap { $0.table.isCopy(of: table) ? $0 : nil }
      ?? DependencySurvey(store, table)
    defer { survey = current }
    return try await current.findings(deleting: deletions)
  }

  /// The objects of a staged plan that should exist afterwards. A hook's Job or Pod need not.
  var remainingKeys: Set<Bytes> {
    let read = (store as? StagedStore)?.versions(below: []).map(\.key) ?? []
    var keys = spared.union(read.filter(applied.contains))
    guard let membership = options.membership else { return keys }
    keys.formUnion(membership.rollback?.skipped ?? [])
    if !membership.isRemoval {
      keys.insert(membership.parent.key)
    }

    for (key, manifest) in membership.previous where ReleaseHook(manifest)?.isTask != true {
      let isPruned = membership.prunes && !applied.contains(key)
      if !isPruned || membership.retainsHook(at: key) {
        keys.insert(key)
      }
    }
    return keys
  }
}
