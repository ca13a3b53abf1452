internal import KeelsonArchive
package import KeelsonMember
internal import KeelsonPrimitives

extension ArchiveJob {
  /// Starts the full backup that precedes the finalization of an upgrade, and returns its state.
  ///
  /// It is a manual backup, so it outlasts the retention, which replaces all others by backups that
  /// the earlier release cannot read.
  package func backUpBeforeUpgrade(attempt: UInt64) -> UpgradeBackup {
    let task = ArchiveTask(.backup, .init(name: "before-upgrade", uid: "upgrade-\(attempt)"))
    submit(task)

    let status = status
    if let backup = status.backups.last(where: { $0.origin == task.origin }) {
      // The restore must read no changes: later ones and merged ones have the new format.
      let flags =
        "--timeline \(backup.timeline) --backup \(backup.id) "
        + "--revision \(backup.position.revision)"
      return UpgradeBackup(.complete, flags)
    }
    switch status.outcomes.last(where: { $0.task == task })?.result {
    case .failed(let reason)?: return UpgradeBackup(.failed, reason)
    default: return UpgradeBackup(.waiting, status.problem ?? status.checkProblem ?? "")
    }
  }
}
