internal import KeelsonArchive
internal import KeelsonMember
public import KeelsonPrimitives
internal import Synchronization

extension ArchiveJob {
  /// How this member's keys compare with those of the timeline and of the other members.
  struct KeyState {
    /// The last known `TimelineCatalog.keyID`.
    var timelineKey: String?
    var holders = KeyHolders()
    var problem: String?
  }

  /// Why this member could not continue the timeline with its key file, if so. Followers know it too.
  public var keyProblem: String? { keyState.withLock { $0.problem } }

  /// Whether another member has published that it has the timeline's key.
  public func hasTimelineKey(_ other: MemberID) -> Bool {
    keyState.withLock { $0.holders.canContinue(other, after: $0.timelineKey ?? "") == true }
  }

  /// Returns the archive with the current contents of the key file.
  ///
  /// Everything that seals or deletes data starts here.
  /// - Throws: if the file lacks the timeline's key. No single key could restore what this member would add.
  func archive() throws -> Archive {
    let keys = try ArchiveKeys(path: settings.keyFile)
    if let needed = keyState.withLock({ $0.timelineKey }), !keys.canContinue(after: needed),
      !environment.has(.uncheckedKey)
    {
      throw keys.mismatch(with: needed, of: "the timeline")
    }
    return archive(with: keys)
  }

  /// Records the key of a current catalog, and returns the archive if this member has that key.
  func archive(continuing catalog: TimelineCatalog) throws -> Archive {
    keyState.withLock { $0.timelineKey = catalog.keyID }
    return try archive()
  }

  /// Says what to keep, if a scheduled backup is the first with a new key.
  func reportRotation(endedBy backup: BackupManifest) {
    let previous = status.backups.last { !$0.origin.schedule.isEmpty && $0.id != backup.id }
    guard let previous, previous.keyID != backup.keyID else { return }
    let text = "the backups have a new key: store the key file again outside the cluster"
    if previous.keyID.isEmpty { return report(.warning, text, ["key": backup.keyID]) }
    report(
      .warning, text + ", and keep the old key in it until its last backup is deleted",
      ["key": backup.keyID, "old-key": previous.keyID, "last-backup": previous.id])
  }

  /// Whether a spooled segment was sealed with a key that turned out to be wrong, as after a restart in an outage.
  func hasWrongKey(_ sealed: Bytes) throws -> Bool {
    guard let id = ArchiveKeys.id(ofObject: sealed), id != keyState.withLock({ $0.timelineKey }),
      !environment.has(.uncheckedSpoolKey)
    else { return false }
    let keys = try archive().keys
    return id != keys.writingKeyID && !keys.ids.contains(id)
  }

  /// Throws if a prune would delete backups although this member or another one lacks a key.
  func checkKeys(before plan: PrunePlan, of catalog: TimelineCatalog, in archive: Archive) throws {
    if environment.has(.uncheckedKey) { return }
    let unreadable = catalog.backups.first {
      !$0.origin.schedule.isEmpty && !archive.keys.canContinue(after: $0.keyID)
    }
    if let unreadable {
      throw archive.keys.mismatch(with: unreadable.keyID, of: "the full backup \(unreadable.id)")
    }

    // A new key may exist on this machine alone.
    guard let newest = catalog.keyID, plan.backups.contains(where: { $0.keyID != newest }) else {
      return
    }
    let holders = try archive.keyHolders(in: catalog.timeline)
    let lacking = member.otherMembers.first { holders.canContinue($0, after: newest) == false }
    if let lacking, !environment.has(.hastyRotation) {
      throw BackupFailure(description: "the member \(lacking) lacks the new key \(newest)")
    }
  }
}
