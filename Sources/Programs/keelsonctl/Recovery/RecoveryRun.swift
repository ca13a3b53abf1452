internal import KeelsonArchive
internal import KeelsonClient
internal import KeelsonEncryption
internal import KeelsonMember
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

/// Runs `recover` or `undo`: in a member through the Kubernetes API, or here through the etcd API.
struct RecoveryRun {
  /// Adds to a request the objects that the command's arguments name.
  typealias Selector = (RecoveryRequest, any ObjectSource) async throws -> RecoveryRequest

  let server: ServerOptions
  let archive: ArchiveOptions
  let snapshot: String?
  let fromBackups: Bool
  let skipKeyCheck: Bool
  let dryRun: Bool
  let yes: Bool
  let global: ConnectionOptions
  /// Whether the user has insisted on all namespaces.
  var needsAllNamespaces = false

  /// Whether the user has asked for the members' backups, which alone have other timelines.
  private var usesOwnBackups: Bool {
    fromBackups || archive.timeline != nil && archive.target == nil
  }

  func run(_ request: RecoveryRequest, selecting: Selector) async throws {
    var request = request
    request.timeline = try archive.timelineID()
    request.usesBackups = usesOwnBackups

    let now = try PastMoment(at: "0s")
    let dialog = RecoveryDialog(
      isUndo: request.undo != nil, isDryRun: dryRun, asks: !yes,
      now: now, periodChange: Self.periodChange(of: request), archive: archive)
    if let client = try server.client(global) {
      try await run(request, selecting, dialog, in: APISource(client))
    } else {
      try await runThroughEtcd(request, selecting, dialog)
    }
  }

  private static func periodChange(of request: RecoveryRequest) -> String? {
    guard let undo = request.undo else { return nil }
    // Every time has a colon, and no duration does.
    let isRelative = [request.moment, undo.until].contains {
      if case .time(_, let text) = $0 { !text.contains(":") } else { false }
    }
    if isRelative { return "the period moves with the clock" }
    return undo.until == nil ? "the period has no end, so it would include later writes" : nil
  }

  private func run(
    _ request: RecoveryRequest, _ selecting: Selector, _ dialog: RecoveryDialog,
    in member: APISource
  ) async throws {
    guard snapshot == nil, archive.target == nil else {
      throw Failure.badArguments(
        "--snapshot and --backup-target need the etcd API; --from-backups reads the members' own target"
      )
    }
    var request = try await selecting(request, member)
    var dialog = dialog
    dialog.namespace = try await namespace(ofOwnUndo: request, in: member)
    func send(_ request: RecoveryRequest) async throws -> RecoveryReport {
      guard let namespace = dialog.namespace else { return try await member.recover(request) }
      return try await member.undo(request, in: namespace)
    }

    request.isDryRun = true
    let plan = try await send(request)

    request.isDryRun = false
    request.expectedPlan = plan.digest
    // What others write while the question waits is no part of the period.
    if let period = plan.period {
      request.undo?.until = .revision(period.end)
    }
    try await dialog.confirm(plan) { try await send(request) }
  }

  /// Returns the namespace of an undo whose user lacks the verb `recover`, and so uses their own rights.
  private func namespace(ofOwnUndo request: RecoveryRequest, in member: APISource) async throws
    -> String?
  {
    guard try await member.deniesHistory("recover") else { return nil }
    guard let undo = request.undo else {
      try await member.requireKeelson(for: "recover", after: 403)
      throw Failure(
        .error, "recover is forbidden: it needs the verb recover on history.keelson.dev",
        advice: "With your own rights, use undo, as in 'undo configmap/NAME --since 15m'.")
    }
    if needsAllNamespaces {
      throw Failure(
        .error, "an undo in all namespaces needs the verb recover on history",
        advice: "With your own rights, you can undo in one namespace: give it with -n.")
    }
    return undo.namespace.map(String.init) ?? member.announcedNamespace()
  }

  private func runThroughEtcd(
    _ request: RecoveryRequest, _ selecting: Selector, _ dialog: RecoveryDialog
  ) async throws {
    if usesOwnBackups, snapshot != nil {
      let flag = fromBackups ? "--from-backups" : "--timeline"
      throw Failure.badArguments("--snapshot and \(flag) exclude each other")
    }
    let archive = usesOwnBackups ? try await self.archive.naming(backupsOf: global) : self.archive
    let store = try await KeelsonStore(
      global, server.encryption.keys(), toWrite: !dryRun)
    if let mirror = try await store.mirrorState() {
      throw Failure(
        .error,
        "this store is a mirror's copy, and no cluster reads it. Recover into the source: give"
          + " --endpoints \(TerminalText.printable(mirror.source)) with its credentials,"
          + " and --backup-target with the copy's backup target")
    }
    let selection = try await selecting(request, StoreSource(store))
    var origin = StoreRecovery.Origin.history
    if let path = snapshot {
      let history = try BackupHistory(snapshotArgument: path)
      try checkUnseenPeriods(in: history, at: request.moment)
      origin = .snapshot(history, name: path)
    } else if archive.target != nil {
      origin = try await .archive(
        archive.open().caching, own: ArchiveOptions.timeline(of: store.client))
    }

    var recovery = await makeRecovery(selection, from: origin, store.client, store.keys)
    var preparation = try await recovery.prepare(from: origin)
    try await dialog.confirm(preparation.report) {
      // The store and its keys may have changed while the question waited.
      if !yes {
        recovery = await makeRecovery(selection, from: origin, store.client, store.keys)
        preparation = try await recovery.prepare(again: preparation)
        if preparation.report.refusal != nil { return preparation.report }
      }
      return try await recovery.execute(&preparation)
    }
  }

  private func makeRecovery(
    _ request: RecoveryRequest, from origin: StoreRecovery.Origin, _ client: StoreClient,
    _ keys: EncryptionKeys
  ) async -> StoreRecovery {
    var store = KeelsonStore(client, keys)
    store.mayHaveRetiredKeys = !skipKeyCheck
    var recovery = StoreRecovery(
      request, in: store, history: EtcdHistory(store), keys: keys,
      olderStates: "--backup-target or --snapshot names others")
    recovery.openBackups = { try await ownBackups(of: client) }
    if case .history = origin, keys.prefix.isStandard,
      let keysSince = (try? await client.get(EncryptionRecord.key))?.modRevision
    {
      // The members have a local key that they wrote with, unless their keys have changed since.
      recovery.membersDecrypt = {
        keysSince < $0.modRevision && !EncryptionKeys.keyName(of: $0.value).hasPrefix("kms:")
      }
    }
    return recovery
  }

  /// Opens the backups of a store, in the target that a setting or the member names.
  private func ownBackups(of client: StoreClient) async throws -> (Archive, TimelineID)? {
    do {
      guard let own = try await ArchiveOptions.timeline(of: client) else { return nil }
      if ArchiveOptions.configuredTarget == nil, try await client.backupTarget() == nil {
        return nil
      }
      return (try await archive.naming(backupsOf: global).open().caching, own)
    } catch {
      throw SourceFailure(Failure(error).message)
    }
  }

  /// For a snapshot of a mirror's copy: refuses a state of a comparison, and warns of lost changes.
  private func checkUnseenPeriods(in snapshot: BackupHistory, at moment: PastMoment?) throws {
    let revision: Revision? = if case .revision(let revision) = moment { revision } else { nil }
    let records = try snapshot.records(at: [MirrorKeys.prefix], revision: revision) { _ in true }
    guard let record = records.first(where: { $0.key == MirrorKeys.state }) else { return }
    let state = MirrorState(record.value) ?? MirrorState()
    try state.checkIsComplete()
    guard revision == nil else { return }

    let ended = records.first { $0.key == MirrorKeys.periods }?.value
    for period in state.periods(ended, at: state.seen.time)
    where period.lostAfter != nil && period.start != .origin {
      Output.writeError("warning: \(period.warning)\n")
    }
  }
}
