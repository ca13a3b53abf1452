internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import Synchronization

extension ArchiveJob {
  /// What every member keeps current, so that it can take over: its keys, and the newest restorable time.
  struct Standby {
    fileprivate var keyIDs: [String]?
    fileprivate var nextListing: MonotonicTime?
    fileprivate var savedTime: WallTime?
  }

  /// The file in the job's directory that has the newest restorable time, in Unix nanoseconds.
  private static let restorableFile = "restorable"
  /// How far that file may lag. After a restart, the age is too high by as much until the target responds.
  private static let restorableLag = Duration.seconds(30)

  /// Returns the newest restorable time that an earlier process has saved.
  func loadRestorableTime() -> WallTime? {
    let text = String(decoding: (try? disk.read(Self.restorableFile, 0..<20)) ?? [], as: UTF8.self)
    return Int64(text).map { min(WallTime(nanoseconds: max(0, $0)), now) }
  }

  func standBy(_ own: inout Standby) {
    saveRestorableTime(&own)
    guard member.isReady else { return }

    let (keys, oldProblem) = (try? ArchiveKeys(path: settings.keyFile), keyProblem)
    updateKeyProblem()
    let hasChanged = keys?.ids != own.keyIDs || keyProblem != oldProblem
    guard hasChanged || own.nextListing.map({ environment.now() >= $0 }) ?? true else { return }

    // The leader reports a target that fails.
    let isSettled = (try? followTarget(publishing: keys)) == true
    updateKeyProblem()
    let pause = isSettled && keyProblem == nil ? settings.upkeepInterval : Self.backlogInterval
    (own.keyIDs, own.nextListing) = (keys?.ids, environment.now() + pause)
  }

  private func saveRestorableTime(_ own: inout Standby) {
    let time = status.restorableTime
    if let saved = own.savedTime, saved <= time, time.earlier(by: Self.restorableLag) < saved {
      return
    }
    // If this fails, the old time stays, which errs towards an alert.
    try? disk.put(Self.restorableFile, Bytes("\(time.nanoseconds)".utf8))
    own.savedTime = time
  }

  private func updateKeyProblem() {
    var problem: String?
    do { _ = try archive() } catch { problem = "\(error)" }
    keyState.withLock { $0.problem = problem }
  }

  /// Learns the timeline's key and end, and exchanges fingerprints with the other members.
  /// - Returns: whether the timeline's key is known.
  private func followTarget(publishing keys: ArchiveKeys?) throws -> Bool {
    guard let timeline = try currentTimeline() else { return false }
    let archive = keylessArchive

    // In a session, the checks list the timeline, unless they stop at the key.
    if session == nil || keyProblem != nil {
      let (time, revision) = (now, member.store.currentRevision)
      let catalog = try archive.recentCatalog(of: timeline)
      keyState.withLock { $0.timelineKey = catalog.keyID }
      state.withLock { state in
        guard state.status.timeline == nil, let range = catalog.ranges.last else { return }
        let reached = range.end.revision >= revision ? time : range.endTime
        state.status.restorableTime = max(state.status.restorableTime, reached)
      }
    }
    if !member.otherMembers.isEmpty {
      let holders = try archive.keyHolders(in: timeline)
      keyState.withLock { $0.holders = holders }
      try archive.publish(keys, of: member.id, in: timeline, replacing: holders)
    }
    return keyState.withLock { $0.timelineKey != nil }
  }
}
