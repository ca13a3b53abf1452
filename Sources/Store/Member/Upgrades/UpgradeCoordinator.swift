internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// Keeps an existing store at its feature level until the upgrade is finalized (ADR 34).
///
/// In every release, the cluster's level is the lowest one that its members have published. So a
/// member with a newer release publishes none, and the leader publishes the new level for all.
package final class UpgradeCoordinator: Sendable {
  /// Starts the full backup with an ID if it is new, and returns its state. It must not block.
  package typealias BackupStep = @Sendable (_ attempt: UInt64) -> UpgradeBackup

  /// The coordinator holds the member's shared state, which must not hold it in turn.
  struct Reference { weak var coordinator: UpgradeCoordinator? }

  private struct Attempt {
    let id = UInt64.random(in: .min ... .max)
    var backup = UpgradeBackup(.waiting)
    /// When a finalization last waited for the backup.
    var usedAt: MonotonicTime
  }

  private struct State {
    var secondsLeft: Int64
    /// Whether an operator has asked for the finalization since the last tick.
    var isRequested = false
    var isFinalizing = false
    var hasLogged = false
    var hasLoggedMigration = false
    var attempt: Attempt?
    var backupStep: BackupStep?
  }

  /// After this time, a failed backup is repeated, and one that no finalization has used is stale.
  private static let attemptLifetime = Duration.seconds(60)

  let shared: SharedMemberState
  private let clock: any Clock
  private let state: Mutex<State>
  /// It has a lock of its own, because it writes a file.
  private let runningTime: Mutex<UpgradeClock>

  init(shared: SharedMemberState, clock: any Clock) {
    self.shared = shared
    self.clock = clock
    state = Mutex(State(secondsLeft: shared.configuration.finalizeAfterSeconds))
    runningTime = Mutex(
      UpgradeClock(
        in: shared.configuration.dataDirectory, towards: shared.configuration.newestLevel))
    shared.upgrades.withLock { $0.coordinator = self }
  }

  package func setBackupStep(_ step: @escaping BackupStep) {
    state.withLock { $0.backupStep = step }
  }

  private var newestLevel: FeatureLevel { shared.configuration.newestLevel }

  var isHeld: Bool { shared.store.residentRecord(UpgradeStatus.holdKey) != nil }

  /// How much longer this member must run before the level rises by itself; nil if it will not.
  package var secondsLeft: Int64? {
    let isPending = shared.cluster.withLock { $0.level < newestLevel }
    return isPending && !isHeld ? state.withLock { $0.secondsLeft } : nil
  }

  /// - Parameter finalizes: whether an operator asks for the finalization. The leader then takes
  ///   one step towards it, so an interrupted command leaves no request behind.
  func report(finalizes: Bool) -> ReleaseReport {
    let isLeading = shared.isLeading
    return state.withLock { state in
      if finalizes, isLeading { state.isRequested = true }
      return ReleaseReport(
        release: shared.configuration.release, newestLevel: newestLevel,
        secondsLeft: state.secondsLeft,
        backup: isLeading ? state.attempt?.backup : nil)
    }
  }

  /// Advances the clock and, on the leader, a finalization that is due. It may block.
  func tick(_ now: MonotonicTime) {
    let cluster = shared.cluster.withLock { $0 }
    if cluster.level < .oldestServed { return requestMigration(of: cluster) }
    guard shared.hasData.load(ordering: .acquiring) else { return }
    guard cluster.level < newestLevel else { return runningTime.withLock { $0.reset() } }
    logOnce(cluster.level)
    advanceClock(to: now, published: cluster.member(shared.id)?.level ?? .unknown)

    let isDue = secondsLeft == 0
    let isLeading = shared.isServingLeader.load(ordering: .acquiring)
    let trigger = state.withLock { state -> Trigger? in
      if let attempt = state.attempt, now - attempt.usedAt > Self.attemptLifetime {
        state.attempt = nil
      }
      let isRequested = exchange(&state.isRequested, with: false)
      guard isLeading, isRequested || isDue, !state.isFinalizing else { return nil }
      state.isFinalizing = true
      return isRequested ? .request : .clock
    }
    guard let trigger else { return }
    survey(finalizes: false) { [self] status in
      if trigger == .request || status.secondsLeft == 0 { finalize(status) }
      state.withLock { $0.isFinalizing = false }
    }
  }

  private enum Trigger { case request, clock }

  /// Asks the leader to finalize its upgrade, because this member cannot serve at the present level.
  /// Only a leader of 0.4.0 needs that: a later one migrates the store by itself.
  private func requestMigration(of cluster: ClusterState) {
    let leader = MemberID(shared.leader.load(ordering: .relaxed))
    guard leader != shared.id, cluster.member(leader) != nil else { return }
    shared.peers?.call(leader, .release, [1], timeout: Self.surveyTimeout) { _ in }

    if state.withLock({ exchange(&$0.hasLoggedMigration, with: true) }) { return }
    shared.configuration.log(
      MemberNotice(
        .warning,
        "this member serves once the leader has raised the feature level. If that takes long, run "
          + "`keelsonctl upgrade finalize` at another member, which says what it waits for",
        [
          .init("feature-level", "\(cluster.level)"),
          .init("needed", "\(FeatureLevel.oldestServed)"),
        ]))
  }

  private func advanceClock(to now: MonotonicTime, published: FeatureLevel) {
    let isHeld = isHeld
    let elapsed = runningTime.withLock { time in
      // Only an earlier release publishes an earlier level, so the member has just been upgraded.
      if published != .unknown, published < newestLevel { time.reset() }
      time.advance(to: now, isStopped: isHeld)
      return time.elapsed.components.seconds
    }
    state.withLock { $0.secondsLeft = max(0, shared.configuration.finalizeAfterSeconds - elapsed) }
  }

  private func logOnce(_ level: FeatureLevel) {
    if state.withLock({ exchange(&$0.hasLogged, with: true) }) { return }
    shared.configuration.log(
      MemberNotice(
        .information,
        "the store stays at its feature level until the upgrade is finalized; "
          + "see `keelsonctl upgrade status`",
        [.init("feature-level", "\(level)"), .init("newest", "\(newestLevel)")]))
  }

  private func finalize(_ status: UpgradeStatus) {
    guard let level = status.nextLevel, isBackedUp() else { return }
    // If only some of these are committed, their members withdraw them again.
    for member in status.rows.map(\.member) {
      let command = Command.memberAttributes(
        member.id, name: member.name, clientURLs: member.clientURLs, level: level)
      Member.submit(
        command, by: .member, at: clock.now(), within: shared.configuration.requestTimeout,
        to: shared
      ) { _, _ in }
    }
  }

  /// Returns whether the target, if there is one, has a fresh backup in the old level's format.
  private func isBackedUp() -> Bool {
    guard shared.configuration.backsUpBeforeUpgrade else { return true }
    let now = clock.now()
    var attempt = state.withLock { $0.attempt } ?? Attempt(usedAt: now)
    if attempt.backup.phase == .waiting, let step = state.withLock({ $0.backupStep }) {
      attempt.backup = step(attempt.id)
      attempt.usedAt = now
    }
    state.withLock { $0.attempt = attempt }
    return attempt.backup.phase == .complete
  }
}
