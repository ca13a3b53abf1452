internal import KeelsonAPIMachinery
internal import KeelsonArchive
internal import KeelsonEncryption
internal import KeelsonEnvironment
internal import KeelsonMemory
internal import KeelsonObjectRecovery
internal import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

extension StoreRecovery {
  /// A history, and the revisions of a period in it.
  private struct Period {
    var history: any RecordHistory
    var findings: Findings
    var start: Revision
    /// Nil if the period lasts until now.
    var end: Revision?
    /// Whether the history ends before the live store does.
    var isBackup: Bool
    /// Names the writes of the period that neither the backups nor the store's history have.
    var gap: String?
  }

  /// Returns the goal that reverses the selected writes.
  func findWrites(_ undo: UndoRequest, in origin: Origin) async throws -> (RecoveryGoal, Findings) {
    let period =
      switch origin {
      case .history: try await ownPeriod(until: undo.until)
      case .snapshot(let snapshot, let name):
        try await period(in: snapshot, named: name, until: undo.until)
      case .archive(let archive, let own):
        try await period(in: archive, own: own, until: undo.until)
      }
    if let end = period.end, end < period.start {
      throw SourceFailure("the period ends before it starts")
    }

    let served = try await store.table()
    let (log, selection) = try await read(undo, in: period, served: served)
    var search = UndoSearch(selection, in: log, served: served)
    if search.releaseNamespaces.count > 1 {
      let namespaces = search.releaseNamespaces.joined(separator: ", ")
      throw SourceFailure("several namespaces have that release: \(namespaces). Choose one with -n")
    }
    if let unused = search.unusedExceptions.first {
      throw SourceFailure(
        "nothing was written, because --except \(unused.title) is none of the selected objects")
    }
    await search.addVersions(from: period.history, root: keys.prefix.root)

    var findings = period.findings
    let end = period.end ?? log.newest
    findings.period = .init(start: period.start, end: end)
    findings.source += " after revision \(period.start)"
    guard search.hasSelection else {
      let reasons =
        search.goal.notices.map { "note: \($0.message)" } + findings.warnings.map(String.init)
      let problem = "\(findings.source) has no change by people or their tools that matches"
      throw SourceFailure(([problem] + reasons).joined(separator: "\n"))
    }

    // This is only a hint, and a request that confirms a plan has had it.
    if request.expectedPlan == nil {
      let accident = try? await MemoryLedger.forgetting {
        try await search.widerAccident(before: period.start, in: period.history)
      }
      findings.surroundings = accident.map(RecoveryReport.Surroundings.init)
    }

    var goal = search.goal
    try await goal.addReplacements(in: store)
    if let gap = period.gap {
      goal.noteGap(ByteString(gap))
    }
    return (goal, findings)
  }

  private func read(_ undo: UndoRequest, in period: Period, served: ResourceTable) async throws
    -> (WriteLog, WriteSelection)
  {
    var log: WriteLog
    if period.isBackup {
      // Only a comparison of all objects shows what a deletion has taken along.
      log = try await WriteLog(after: period.start, of: period.history)
      try await log.addDifferences(from: period.history, to: store)
    } else {
      log = try await WriteLog(ofCRDsAfter: period.start, in: period.history)
    }

    let table = log.kinds(besides: served)
    var selection = try request.selection(of: undo, in: table)
    selection.end = period.end
    if !period.isBackup {
      try await log.add(selection, table, from: period.history)
    }
    return (log, selection)
  }

  private func requireStart() throws -> PastMoment {
    guard let moment = request.moment else {
      throw SourceFailure("an undo needs the start of its period: give --since or --revision")
    }
    return moment
  }

  /// Returns the period in the store's history, continued into its backups if it starts earlier.
  private func ownPeriod(until: PastMoment?) async throws -> Period {
    let moment = try requireStart()
    guard let start = try await revisionInStore(at: moment) else {
      let period = try await inBackups(after: history.refusal(of: moment, flag: "--since")) {
        try await self.period(in: $0, own: $1, until: until)
      }
      guard let gap = period.gap else { return period }
      throw SourceFailure(
        "nothing was written, because \(gap). Choose a later start. With --from-backups, all"
          + " differences from the state before the gap count as writes without an author")
    }

    var period = Period(
      history: history, findings: Findings(source: "the store's history"), start: start,
      isBackup: false)
    if let until {
      guard let end = try await revisionInStore(at: until) else {
        throw SourceFailure("the period ends before it starts")
      }
      period.end = end
    }
    return period
  }

  private func revisionInStore(at moment: PastMoment) async throws -> Revision? {
    if let revision = try await history.revision(at: moment) { return revision }
    // The store may be younger than the period, unless it began as an etcd, whose writes have no times.
    guard case .time = moment, try await history.hasTime(of: Revision(2)) else { return nil }
    return try await history.revision(at: .revision(Revision(1)))
  }

  /// Without a start, the period is all that has happened since the snapshot.
  private func period(in snapshot: BackupHistory, named name: String, until: PastMoment?)
    async throws -> Period
  {
    let start: Revision
    if let moment = request.moment {
      start = try await snapshot.requireRevision(at: moment, in: name)
    } else {
      start = try snapshot.lastRevision()
    }

    var period = Period(
      history: DecryptedHistory(snapshot, keys), findings: Findings(source: name), start: start,
      isBackup: true)
    switch until {
    case nil: break
    case .revision(let revision): period.end = revision
    case .time: throw SourceFailure("a snapshot has no times: use --until-revision")
    }
    return period
  }

  private func period(in archive: Archive, own: TimelineID?, until: PastMoment?) async throws
    -> Period
  {
    var warnings: [ByteString] = []
    let catalog = try catalog(in: archive, .all, own: own, &warnings)
    let point = RestorePoint(try requireStart())
    let archived: ArchivedPeriod
    do { archived = try ArchivedPeriod(after: point, in: catalog, of: archive, keys) } catch {
      throw Self.error(error, with: warnings)
    }

    let source = "timeline \(catalog.timeline) of \(archive.target)"
    var period = Period(
      history: archived.history, findings: Findings(source: source, warnings: warnings),
      start: archived.start, isBackup: true)
    let seam = archived.last.end.revision
    let oldest = catalog.timeline == own ? try await history.reach().oldest : nil
    if oldest != nil, let until {
      // The store has the times of the changes that are not uploaded yet.
      period.end = try await history.revision(at: until)
    }
    period.end = try period.end ?? until.map { try archived.revision(at: RestorePoint($0)) }

    for unseen in catalog.unseenPeriods where unseen.end?.revision ?? seam.next > period.start {
      period.findings.warnings.append("warning: \(unseen.warning)")
    }

    if let oldest, oldest <= seam {
      period.history = JoinedHistory(older: period.history, seam: seam, newer: history)
      period.findings.source += " and the store's history"
      period.isBackup = false
      return period
    }

    let gap =
      oldest.map {
        "the backups lack the changes after revision \(seam), and the store's history begins at \($0)"
      }
      ?? catalog.gap(after: archived.last)
    if period.end ?? seam >= seam {
      period.gap = gap
    } else if let gap {
      period.findings.warnings.append("warning: \(gap)")
    }
    period.findings.warnings.append(
      "note: the backups end at \(archived.last.endTime.text); later changes are found by a comparison, without their authors"
    )
    return period
  }
}
