internal import KeelsonAPIMachinery
package import KeelsonArchive
package import KeelsonEncryption
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
package import KeelsonObjectRecovery
package import KeelsonPrimitives
package import KeelsonSerialization
package import KeelsonStoredObjects

/// Brings deleted objects back. keelsonctl runs it on the etcd API, and a member on its own store.
package struct StoreRecovery {
  package enum Origin {
    case history
    case snapshot(path: String)
    /// `own` is the timeline under which the store is archived, if it has one.
    case archive(Archive, own: TimelineID?)
  }

  /// The planned writes, which `execute` makes.
  package struct Preparation {
    package fileprivate(set) var plan: RecoveryPlan
    package let report: RecoveryReport
    fileprivate let search: RecoverySearch
    fileprivate let findings: Findings
  }

  /// The name of what was searched and, for a backup target, the newest state that objects came from.
  struct Findings {
    var source: String
    var moment: (revision: Revision, time: WallTime)?
    var warnings: [ByteString] = []
  }

  let request: RecoveryRequest
  let keys: EncryptionKeys
  private let store: any WritableObjectStore
  let history: DecryptedHistory
  /// The flags that select older states than the history has.
  private let olderStates: String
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
    var search = try request.search(in: await store.table())
    search.storageRoot = keys.prefix.root
    var findings = try await fill(&search, from: origin)
    if search.isBehindHistory {
      findings.warnings.append(
        "warning: the store's history has a later state than the backup; to take that, leave out \(olderStates)"
      )
    }
    if let note = search.reusedNamesNote { findings.warnings.append(note) }
    if let lost = search.missing.first(where: { $0.name != nil })
      ?? (search.objects.isEmpty && search.undecided.isEmpty ? search.missing.first : nil)
    {
      let lines = [notFound(lost, in: findings.source, origin)] + findings.warnings.map(String.init)
      throw SourceFailure(lines.joined(separator: "\n"))
    }
    return try await prepare(search, findings, expecting: request.expectedPlan)
  }

  /// Compares the same objects with the store again. Their history may be compacted by now.
  package func prepare(again earlier: Preparation) async throws -> Preparation {
    let table = try await store.table()
    let written = earlier.plan.items.filter(\.isWritten).map(\.reference)
    let crds = Set(written.filter { $0.type.isA(.customResourceDefinitions) }.map(\.name))
    for object in written
    where table.type(ofKey: object.key) == nil && !crds.contains(object.type.qualifiedName) {
      throw SourceFailure(
        "nothing was written, because the CRD of \(object.title) has been deleted")
    }

    var search = earlier.search
    search.addKinds(of: table)
    return try await prepare(search, earlier.findings, expecting: earlier.report.digest)
  }

  private func prepare(
    _ search: RecoverySearch, _ findings: Findings, expecting expected: ByteString?
  )
    async throws -> Preparation
  {
    let plan = try await RecoveryPlan(
      search, in: store, overwrites: request.overwrites, membersDecrypt: membersDecrypt)

    let revisions = search.revisions.union([findings.moment?.revision].compactMap(\.self)).sorted()
    let span = revisions.count > 1 ? " at revisions \(revisions[0]) to " : " at revision "
    let time = findings.moment.map { ", written by \($0.time.text)" } ?? ""
    let source = findings.source + (revisions.last.map { "\(span)\($0)" } ?? "") + time

    var warnings = findings.warnings
    var digest = plan.digest
    let losses = try await plan.losses(after: search, in: history).joined(separator: ", ")
    if !losses.isEmpty {
      warnings.append("warning: replacing a live object could delete \(losses)")
      digest += ByteString(CRC32C.checksum(Bytes(losses.utf8), continuing: 0), radix: 16)
    }
    var refusal =
      request.isForced ? nil : try await obstacle(to: plan, search, hasLosses: !losses.isEmpty)
    if !request.isForced, refusal != ByteString(ControllerManagerCheck.advice),
      try await ControllerManagerCheck(store: store, history: history)
        .remembersDeletion(of: plan.keysOfUnknownOwnership(after: search), orOf: [])
    {
      warnings.append(ControllerManagerCheck.warning)
    }
    if refusal == nil, let expected, expected != digest {
      refusal = "nothing was written, because the objects have changed since the preview; try again"
    }

    let report = RecoveryReport(
      source: ByteString(source), objects: objects(of: plan), omissions: plan.omissions,
      notes: plan.notes, warnings: warnings, refusal: refusal, digest: digest)
    return Preparation(plan: plan, report: report, search: search, findings: findings)
  }

  /// Returns why nothing may be written. Losses come last, because their remedy skips all checks.
  private func obstacle(to plan: RecoveryPlan, _ search: RecoverySearch, hasLosses: Bool)
    async throws -> ByteString?
  {
    let manager = ControllerManagerCheck(store: store, history: history)
    let owners = plan.ownerKeys(after: search)
    if try await manager.remembersDeletion(of: plan.revivedOwnership, orOf: owners) {
      return ByteString(ControllerManagerCheck.advice)
    }
    if let reason = await plan.budgetRefusal(in: store) { return "nothing was written: \(reason)" }
    guard hasLosses else { return nil }
    return
      "nothing was written, because other objects could be deleted: save or detach them, and add --force"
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
    report.objects = objects(of: preparation.plan)
    report.omissions = preparation.plan.omissions
    report.notes = preparation.plan.notes
    return report
  }

  private func objects(of plan: RecoveryPlan) -> [RecoveryReport.Object] {
    plan.items.map { .init($0, showsContents: request.showsContents) }
  }

  private func fill(_ search: inout RecoverySearch, from origin: Origin) async throws -> Findings {
    var (states, name, isBackup) = (history, "the store's history", false)
    switch origin {
    case .history: break
    case .archive(let archive, let own): return try await fill(&search, from: archive, own: own)
    case .snapshot(let path):
      states = DecryptedHistory(try BackupHistory(snapshot: path), keys)
      (name, isBackup) = (path, true)
    }

    if let moment = request.moment {
      guard let revision = try await states.revision(at: moment) else {
        throw moment.tooOld(in: name, hint: isBackup ? "" : "; add \(olderStates)")
      }
      try await search.addObjects(at: revision, in: states)
    } else if isBackup {
      try await search.addDeletedObjects(inBackup: states, of: history)
      return Findings(source: name, warnings: try await search.addUndeletedObjects(in: states))
    } else {
      try await search.addDeletedObjects(in: states)
    }
    return Findings(source: name)
  }

  private func notFound(_ selection: RecoverySearch.Selection, in source: String, _ origin: Origin)
    -> String
  {
    let title =
      selection.name.map(selection.type.title) ?? "matching \(selection.type.qualifiedName)"
    let place = selection.namespace.map { " in the namespace \($0)" } ?? ""
    guard request.moment == nil else { return "\(source) has no \(title)\(place) at that point" }
    guard case .history = origin else {
      let condition: String = selection.name == nil ? " that the store lacks" : ""
      return "\(source) has no \(title)\(place)\(condition)"
    }
    return "\(source) has no deletion of \(title)\(place). For an older one, add \(olderStates);"
      + " for an earlier state of a live object, add --at or --revision"
  }
}
