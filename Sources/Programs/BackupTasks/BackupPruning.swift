package import KeelsonArchive
internal import KeelsonCommandRuntime
internal import KeelsonLinuxEnvironment
package import KeelsonPrimitives

/// A deletion of backups that a user asks for.
package struct BackupPruning {
  package enum Scope {
    case expired(RetentionPolicy)
    /// One full backup, by its ID.
    case backup(String)
    case everything
  }

  package let plan: PrunePlan
  private let scope: Scope
  private let archive: Archive
  private let catalog: TimelineCatalog

  /// Plans the deletion, or refuses it.
  package init(_ scope: Scope, in archive: Archive, timeline: TimelineID?) throws {
    let backup: String? = if case .backup(let id) = scope { id } else { nil }
    let catalogs = try archive.catalogs(only: timeline).filter {
      backup == nil || $0.backupObjects["\(backup ?? "").json"] != nil
    }
    guard let catalog = catalogs.first else {
      throw Failure(.error, "there is no full backup \(backup ?? "")")
    }
    guard catalogs.count == 1 else {
      throw Failure(
        .error,
        "there are several timelines; choose one with --timeline:" + Archive.describe(catalogs))
    }
    if case .expired = scope, let warning = archive.clockWarning {
      throw Failure(.error, "nothing was deleted, because \(warning)")
    }

    plan = try Self.plan(scope, in: catalog)
    self.scope = scope
    self.archive = archive
    self.catalog = catalog
  }

  private static func plan(_ scope: Scope, in catalog: TimelineCatalog) throws(Failure) -> PrunePlan
  {
    switch scope {
    case .everything: return PrunePlan(everythingIn: catalog)
    case .expired(let policy):
      if catalog.drills.last?.hasPassed == false || catalog.marks.contains(.shared) {
        let reason =
          catalog.marks.contains(.shared)
          ? "two stores have written this timeline" : "the last restore drill failed"
        throw Failure(
          .error, "nothing was deleted, because \(reason); --backup and --all still delete")
      }
      return PrunePlan(catalog, policies: ["": policy], fallback: "", isGradual: false)
    case .backup(let backup):
      if let named = catalog.backups.first(where: { $0.id == backup }), !catalog.canSpare(named) {
        throw Failure(
          .error,
          "the newest state cannot be restored without \(named.id): create another backup first, or delete the timeline with --all"
        )
      }
      let plan = PrunePlan(backup: backup, in: catalog)
      if plan.backups.contains(where: catalog.isOnlyBase) {
        Output.writeError(
          "warning: the changes up to the next full backup cannot be restored without \(backup)\n")
      }
      return plan
    }
  }

  package var summary: String {
    "\(counted(plan.backupIDs.count, "full backup")) and \(counted(plan.segments.count, "segment")), \(ByteCount.text(plan.byteCount))"
  }

  package func run() throws {
    try archive.delete(plan)
    if case .expired = scope {
      try archive.deleteAbandoned(
        in: catalog, now: LinuxClock().wallTime())
    }
    let rest = try archive.catalog(of: catalog.timeline, previous: catalog)
    guard plan.backupIDs.allSatisfy({ rest.backupObjects[$0 + ".data"] == nil }),
      Set(rest.segments).isDisjoint(with: plan.segments)
    else {
      throw Failure(
        .error, "\(archive.target) accepted the deletions, but still lists some of the objects")
    }
    Output.write("deleted \(summary)\n")
    if let warning = archive.versioningWarning { Output.writeError("warning: \(warning)\n") }
  }
}
