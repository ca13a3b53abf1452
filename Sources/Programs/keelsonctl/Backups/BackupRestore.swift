internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonEncryption
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRevocation

struct BackupRestore: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore",
    abstract: "Creates a data directory from a backup target, at any moment that it covers.",
    usage: "keelsonctl backup restore [--backup-target <url>] --data-dir <dir> [options]",
    discussion: """
      The new directory belongs to a new cluster, which starts a new timeline. So it can use the \
      same target, and never changes the backups that it came from. To restore a cluster of \
      several members, run this command for each of them with the same flags, and then start them \
      together. If the original still runs, give --revision, so that all get the same state.

      On a member's machine, the command takes the target, the members, the log directory and the \
      keys from the member's settings. It stops if they do not fit the backup.

      Users who were revoked after the restored moment stay revoked, and a CA or token signing \
      keys that were replaced stay replaced. Bindings, roles, service accounts and etcd's users \
      come back as they were, and the command lists those that give access again.

      If the target has lost later changes, or with --allow-revoked, revoked credentials are \
      valid again. \(RestoreAdvice.repetitionHelp)

      \(RestoreAdvice.help)
      """,
    examples: [
      "keelsonctl backup restore --backup-target s3://backups/prod --data-dir data",
      "keelsonctl backup restore --backup-target file:///b --data-dir data --at 10m",
    ])

  @OptionGroup var source: RestorePointOptions
  @OptionGroup var member: RestoredMemberOptions

  @Flag(help: "Also undo later revocations, and changes of the CA and the token signing keys.")
  var allowRevoked = false

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    var source = source
    do {
      try checkTargetIsClear()
      source.archive = try await source.archive.completed(by: global)
    } catch {
      try member.markingFailure { throw error }
    }
    try member.markingFailure { try restore(from: source) }
  }

  /// Throws if a flag names a server while only the member's settings name a target. That server
  /// may be another store, with other backups.
  private func checkTargetIsClear() throws(Failure) {
    let connection = global.connection
    guard connection.endpoints != nil || connection.discoverySrv != nil,
      source.archive.target == nil,
      Subprocess.environment["KEELSON_BACKUP_TARGET", default: ""].isEmpty,
      MemberSettings.variables["KEELSON_BACKUP_TARGET"]?.isEmpty == false
    else { return }

    let flag: String = connection.endpoints == nil ? "--discovery-srv" : "--endpoints"
    throw .badArguments(
      "\(flag) names a server, but \(member.directory) belongs to this machine's member: give"
        + " --backup-target, or leave out \(flag) to restore from the member's own target")
  }

  private func restore(from source: RestorePointOptions) throws {
    var options = try member.restoreOptions()
    let (archive, plan) = try source.plan()
    // The flags may have selected the timeline without naming it. Other timelines that cannot be read stop no restore.
    let all = try? archive.catalogs()
    if let all, let own = all.first(where: { $0.timeline == plan.base.timeline }),
      let warning = Archive.freshStart(of: own, among: all)
    {
      Output.writeError("warning: \(warning)\n")
    }

    let voters = try archive.voters(of: plan.base.timeline)
    let saved = RestoredMembership.Saved(
      voters: voters?.list, ids: try archive.keyHolders(in: plan.base.timeline).members,
      voterIDs: voters?.idsByURLs ?? [:])
    try member.chooseMembers(&options, saved)
    Output.writeError(
      "reading the full backup \(plan.base.id) and \(counted(plan.segments.count, "segment")) of timeline \(plan.base.timeline),"
        + " \(ByteCount.text(plan.storedBytes))\n")
    let reader = ArchiveReader(plan, in: archive)
    let meter = ProgressMeter(logsProgress: true)
    _ = TerminationSignals()
    reader.detachesCopy = true
    reader.progress = {
      try TerminationSignals.check()
      meter.show($0, of: plan.storedBytes)
    }
    let result: RestoreResult
    let keys = try member.keys()
    var later: LaterRevocations?
    do {
      defer { meter.clear() }
      if keepsRevocations {
        later = try LaterRevocations(
          after: plan, among: all ?? archive.catalogs(only: plan.base.timeline), in: archive,
          keys: keys, checkIsRunning: { try TerminationSignals.check() })
      }
      result = try member.create(options, keys: keys) { check in
        try reader.restore(to: member.directory, options: options) { source in
          check.inspecting(later?.keeping(in: source, of: reader) ?? source)
        }
      }
    } catch  where TerminationSignals.hasArrived {
      throw TerminationSignals.interruption
    } catch let failure as BackupFailure where failure.isLoss {
      // The segment that holds the current revision may have more of it.
      let isPastBackup = reader.revision > plan.base.position.revision.next
      let hint =
        isPastBackup
        ? "use --revision \(reader.revision.rawValue - 1) for the state before it"
        : "--backup selects another full backup"
      throw Failure(.error, "\(failure); \(hint)")
    } catch let failure as Failure where later?.keptKeys.isEmpty == false {
      throw Failure(
        failure.status,
        "\(failure.message)\nThe restore includes the later state of the cluster's own keys."
          + " --allow-revoked restores the earlier one.")
    }
    Output.write(
      "restored revision \(reader.revision) of \(reader.time.text) in timeline \(plan.base.timeline) to \(member.directory), member \(result.member) of cluster \(result.cluster)\n"
    )
    if options.jumpsAtStart, reader.time.seconds > WallClock.seconds + Archive.clockSkewMax {
      Output.writeError(
        "warning: this machine's clock is behind the backup; correct it before the member starts\n")
    }
    member.printAdvice(
      options, saved, access: later.map { .checked($0) } ?? .unchecked)
    if all == nil, later != nil {
      Output.writeError("warning: other timelines cannot be read, so their revocations are lost\n")
    }
  }

  /// A pod of the chart has no way to add a flag.
  private var keepsRevocations: Bool {
    !allowRevoked && Subprocess.environment["KEELSONCTL_ALLOW_REVOKED"] != "true"
  }
}
