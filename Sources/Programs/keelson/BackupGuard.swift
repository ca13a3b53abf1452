internal import Dispatch
internal import KeelsonArchive
internal import KeelsonCommandRuntime
internal import KeelsonEnvironment
internal import KeelsonJobs
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore

/// Refuses to start a history that would replace a member's backups, or be backed up without a key.
struct BackupGuard: Sendable {
  let settings: ServerSettings

  /// How long a start waits for the listing of the target.
  private static let timeout = Duration.seconds(15)

  private var flags: BackupFlags { settings.backups }

  /// Returns why a member without data must not begin an empty store, or nil.
  func objectionToEmptyStore() async -> String? {
    // A mirror's copy gets its data from the source.
    guard settings.mirror == nil else { return flags.missingKey }
    let objection: StartCheck.Objection? = await withCheckedContinuation { continuation in
      DispatchQueue.global().async {
        continuation.resume(returning: check { $0.objectionToEmptyStore() })
      }
    }
    guard let objection else { return flags.missingKey }

    let isAlone = settings.member.joinSettings.otherURLs.isEmpty
    return describe(
      objection, situation: "this member has no data in \(settings.member.dataDirectory)",
      restore: "If --data-dir is right and its volume is mounted, restore"
        + (isAlone ? "" : " on all machines, unless a member with data can start"),
      alternative: "start an empty store")
  }

  /// Returns why `--force-new-cluster` must not act, or nil. It blocks.
  func objectionToForcing(_ survivor: Survivor, _ store: Store) -> String? {
    let branch = try? store.range(RangeOperation(KeyRange(ArchiveBranch.key))).records.first?.value
    guard let objection = check({ $0.objection(toForcing: survivor, branch: branch) }) else {
      return flags.missingKey
    }
    return describe(
      objection, situation: "--force-new-cluster keeps only this member's writes",
      restore: "To keep them, remove that flag, move \(settings.member.dataDirectory)/member aside,"
        + " and restore",
      alternative: "continue with this member's data")
  }

  private func check(_ body: (StartCheck) -> StartCheck.Objection?) -> StartCheck.Objection? {
    let deadline = ContinuousClock.now + Self.timeout
    let target: any BackupTarget
    if let archive = flags.archive {
      do { target = try archive.openTarget { ContinuousClock.now > deadline } } catch {
        return flags.startsNewStore ? nil : .unknown("\(error)")
      }
    } else if flags.localSchedule != nil {
      target = FileTarget(path: flags.localPath, mustExist: false)
    } else {
      return nil
    }
    return body(StartCheck(target, hasNewStoreFlag: flags.startsNewStore))
  }

  private func describe(
    _ objection: StartCheck.Objection, situation: String, restore: String, alternative: String
  ) -> String {
    let place = flags.archive == nil ? "its local archive" : "its backup target"
    func found(_ backups: StartCheck.Backups) -> String {
      let end = backups.revision.map { ", up to revision \($0)" } ?? ""
      let time = backups.time.map { " of \($0.text)" } ?? ""
      let others =
        backups.hasOtherTimelines ? " 'keelsonctl backup list' shows the other timelines." : ""
      return "\(situation), but \(place) has backups with newer writes\(end)\(time).\(others)"
        + " \(restore): \(restoreCommand(backups))"
    }

    switch objection {
    case .newerBackups(let backups):
      return found(backups) + " ; or, to \(alternative), add --new-store"
    case .spentFlag(let backups):
      return found(backups) + " ; --new-store has no effect, because it was already set when"
        + " those backups were taken. To use it again, first try one start without it"
    case .unknown(let error):
      return "\(situation), and cannot tell whether \(place) has newer ones: \(error)."
        + " Correct that; or, to \(alternative) in any case, add --new-store"
    }
  }

  private func restoreCommand(_ backups: StartCheck.Backups) -> String {
    let options: [(String, String?)] = [
      ("--backup-target", flags.archive == nil ? flags.localURL : flags.target),
      ("--backup-key-file", flags.archive?.keyFile.map(absolutePath)),
      ("--timeline", backups.hasOtherTimelines ? "\(backups.timeline)" : nil),
      ("--data-dir", absolutePath(settings.member.dataDirectory)),
      ("--wal-dir", settings.member.logDirectory.map(absolutePath)),
    ]
    let words = options.compactMap { flag, value in value.map { "\(flag) \(ShellWord.quoted($0))" }
    }
    return "keelsonctl backup restore " + words.joined(separator: " ")
  }
}
