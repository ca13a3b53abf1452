internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonSnapshotFile

/// What the archive job needs from its member. The model test supplies a simulated one.
protocol ArchiveSource: Sendable {
  typealias Pinned = (
    revision: Revision, state: SnapshotState, nextRecord: () throws -> SnapshotRecord?
  )

  var id: MemberID { get }
  var otherMembers: [MemberID] { get }
  var voters: SavedVoters { get }
  var store: Store { get }
  var timeline: TimelineID? { get }
  var level: FeatureLevel { get }
  var isReady: Bool { get }
  /// The term in which the member is a leader with trustworthy data, or nil.
  var leadingTerm: Term? { get }
  /// The free space of the data directory.
  var freeBytes: Int64 { get }

  func pinRecords() throws -> Pinned
  func journal(after index: LogIndex, limit: Int) -> [JournalEntry]?
  func timeSpan(of revision: Revision) -> (time: WallTime?, last: Revision?)
  func revision(at time: WallTime) -> Revision?
  func catchUp(unless isCancelled: () -> Bool) -> Bool
  func commit(_ command: Command, unless isCancelled: () -> Bool) -> Bool
}

extension Member: ArchiveSource {
  var otherMembers: [MemberID] { members.map(\.id).filter { $0 != id } }
  var voters: SavedVoters { SavedVoters(of: members) }
  var leadingTerm: Term? { isReady && !isQuarantined && isServingLeader ? term : nil }
  var freeBytes: Int64 { LinuxFileSystem.freeBytes(at: configuration.dataDirectory) ?? 0 }

  func pinRecords() throws -> Pinned {
    let pinned = try pinState()
    return (pinned.revision, pinned.state, pinned.records())
  }
}

/// The clocks of the archive job, and the other things that a simulation replaces.
struct ArchiveEnvironment: Sendable {
  var wallTime: @Sendable () -> WallTime = { LinuxClock().wallTime() }
  var now: @Sendable () -> MonotonicTime = { LinuxClock().now() }
  /// Lets the job's other threads make progress.
  var pause: @Sendable () -> Void = { FutexSignal().wait(.milliseconds(10)) }
  var isSingleThreaded = false
  var bug: PlantedArchiveBug?

  func has(_ bug: PlantedArchiveBug) -> Bool { PlantedBug.isPossible && self.bug == bug }
}

/// Deliberate bugs that prove that the model test detects them. See `PlantedBug`.
enum PlantedArchiveBug: CaseIterable, Sendable {
  case ignoredGap, ignoredEmptyTarget, unreadSegments, drillWithoutReplay
  case blockingManifest, blockingSpoolFile, noSpoolBeforeListing
  case ignoredCopy, skippedDrillPasses, unwatchedDrill
  case uncheckedKey, uncheckedSpoolKey, ignoredSegmentKey, hastyRotation
  case forgottenAge, timelineFallback
}
