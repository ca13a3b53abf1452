package import KeelsonArchive
internal import KeelsonCommandRuntime
internal import KeelsonEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRevocation

extension RestoredMember {
  /// Creates the data directory from a backup target.
  /// - Parameter open: called once the flags are checked.
  /// - Parameter keepsRevocations: whether access that was revoked later stays revoked.
  package func restore(
    fromBackup open: () throws -> (Archive, RestorePlan), keepsRevocations: Bool
  ) throws {
    var options = try restoreOptions()
    let (archive, plan) = try open()
    // The flags may have selected the timeline without naming it. Other timelines that cannot be read stop no restore.
    let all = try? archive.catalogs(.ends)
    if let all, let own = all.first(where: { $0.timeline == plan.base.timeline }),
      let warning = Archive.freshStart(of: own, among: all)
    {
      Output.writeError("warning: \(warning)\n")
    }

    let voters = try archive.voters(of: plan.base.timeline)
    let saved = RestoredMembership.Saved(
      voters: voters?.list, ids: try archive.keyHolders(in: plan.base.timeline).members,
      voterIDs: voters?.idsByURLs ?? [:])
    try chooseMembers(&options, saved)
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
    let keys = try self.keys()
    var later: LaterRevocations?
    do {
      defer { meter.clear() }
      if keepsRevocations {
        later = try LaterRevocations(
          after: plan, among: all ?? archive.catalogs(only: plan.base.timeline, .ends), in: archive,
          keys: keys, checkIsRunning: { try TerminationSignals.check() })
      }
      result = try create(options, keys: keys) { check in
        try reader.restore(to: directory, options: options) { source in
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
      throw Failure(.error, "\(failure); \(hint)", cause: failure)
    } catch let failure as Failure where later?.keptKeys.isEmpty == false {
      throw Failure(
        failure.status,
        "\(failure.message)\nThe restore includes the later state of the cluster's own keys."
          + " --allow-revoked restores the earlier one.", cause: failure)
    }
    Output.write(
      "restored revision \(reader.revision) of \(reader.time.text) in timeline \(plan.base.timeline)\(destination(result))\n"
    )
    if options.jumpsAtStart, reader.time.seconds > WallClock.seconds + Archive.clockSkewMax {
      Output.writeError(
        "warning: this machine's clock is behind the backup; correct it before the member starts\n")
    }
    printAdvice(
      options, saved, access: later.map { .checked($0) } ?? .unchecked)
    if all == nil, later != nil {
      Output.writeError("warning: other timelines cannot be read, so their revocations are lost\n")
    }
  }
}
