internal import KeelsonAPIMachinery
internal import KeelsonArchive
internal import KeelsonEncryption
internal import KeelsonObjectRecovery
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// Finds the objects of `recover`. Without a source from the user, the search begins in the store's
/// history, and continues into the store's backups if it must.
extension StoreRecovery {
  private static let storeName = "the store's history"

  func findObjects(in origin: Origin) async throws -> (RecoveryGoal, Findings) {
    var search = try request.search(in: await store.table())
    search.storageRoot = keys.prefix.root
    var findings =
      switch origin {
      case .history: try await fillFromStore(&search)
      case .archive(let archive, let own): try await fill(&search, from: archive, own: own)
      case .snapshot(let snapshot, let name): try await fill(&search, from: snapshot, named: name)
      }
    if search.isBehindHistory {
      findings.warnings.append(
        "warning: the store's history has a later state than the backup; to take that, leave out"
          + " --from-backups, --backup-target or --snapshot")
    }
    if let note = search.reusedNamesNote { findings.warnings.append(note) }
    if let lost = search.unsatisfied {
      let error = await notFound(lost, in: findings.source, origin)
      throw Self.error(SourceFailure(error), with: findings.warnings)
    }

    let revisions = search.revisions.union([findings.moment?.revision].compactMap(\.self)).sorted()
    let span = revisions.count > 1 ? " at revisions \(revisions[0]) to " : " at revision "
    findings.source += revisions.last.map { "\(span)\($0)" } ?? ""
    findings.source += findings.moment.map { ", written by \($0.time.text)" } ?? ""
    findings.surroundings = search.widerAccident.map(RecoveryReport.Surroundings.init)
    return (search.goal, findings)
  }

  /// Runs a search in the store's own backups.
  /// - Parameter refusal: why the store's history does not suffice. Each error begins with it.
  func inBackups<Result>(
    after refusal: String, _ body: (Archive, TimelineID) async throws -> Result
  )
    async throws -> Result
  {
    do {
      if let (archive, own) = try await openBackups() { return try await body(archive, own) }
    } catch let error where error is SourceFailure || error is BackupFailure {
      throw SourceFailure("\(refusal)\nIn the backups: \(error)")
    }
    throw SourceFailure("\(refusal)\nThe store has no backups: \(olderStates)")
  }

  private func fillFromStore(_ search: inout RecoverySearch) async throws -> Findings {
    if let moment = request.moment {
      guard let revision = try await history.revision(at: moment) else {
        return try await inBackups(after: history.refusal(of: moment, flag: "--at")) {
          try await fill(&search, from: $0, own: $1)
        }
      }
      try await search.addObjects(at: revision, in: history)
      return Findings(source: Self.storeName)
    }

    try await search.addDeletedObjects(in: history)
    guard let lost = search.unsatisfied, search.continueBeforeHistory(),
      let reach = try? await history.reach(), reach.isCompacted
    else { return Findings(source: Self.storeName) }

    let hasRecentObjects = !search.objects.isEmpty
    var findings = try await inBackups(after: notFound(lost, in: Self.storeName, .history)) {
      try await fill(&search, from: $0, own: $1, continuing: reach.oldest)
    }
    if search.unsatisfied != nil {
      findings.warnings.insert("note: \(findings.source) has no such deletion either", at: 0)
      findings.source = Self.storeName
    } else if hasRecentObjects {
      findings.source += " and \(Self.storeName)"
    }
    return findings
  }

  private func fill(
    _ search: inout RecoverySearch, from snapshot: BackupHistory, named name: String
  )
    async throws -> Findings
  {
    let states = DecryptedHistory(snapshot, keys)
    guard let moment = request.moment else {
      try await search.addDeletedObjects(inBackup: states, of: history)
      return Findings(source: name, warnings: try await search.addUndeletedObjects(in: states))
    }
    try await search.addObjects(at: states.requireRevision(at: moment, in: name), in: states)
    return Findings(source: name)
  }

  // MARK: Errors

  private func notFound(_ selection: RecoverySearch.Selection, in source: String, _ origin: Origin)
    async -> String
  {
    let missing = "\(source) has no \(Self.title(of: selection))"
    guard request.moment == nil else { return "\(missing) at that point" }
    let condition: String = selection.name == nil ? " that the store lacks" : ""

    switch origin {
    case .history:
      return "\(source) has no deletion of \(Self.title(of: selection))"
        + Self.searchedPeriod(try? await history.reach())
        + ". For an earlier state of a live object, add --at or --revision."
        + " Otherwise check the name and the namespace: 'history --since 1h' lists recent changes"
    case .snapshot(let snapshot, _):
      return missing + condition + Self.searchedPeriod(try? snapshot.reach())
    // The search of a target has its own note on how far back it went.
    case .archive: return missing + condition
    }
  }

  private static func title(of selection: RecoverySearch.Selection) -> String {
    let title =
      selection.name.map(selection.type.title) ?? "matching \(selection.type.qualifiedName)"
    return "\(title)" + (selection.namespace.map { " in the namespace \($0)" } ?? "")
  }

  /// Returns a sentence that tells a compacted deletion from a misspelt name, to follow another one.
  private static func searchedPeriod(_ reach: HistoryReach?) -> String {
    guard let reach else { return "" }
    guard reach.isCompacted else { return ". It goes back to the store's first revision" }
    return ". It \(reach.predicate)"
  }
}
