internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// Background tasks that a member runs about twice a second.
///
/// Each task is an idempotent reconciler, so a failed one is simply retried on the next run.
final class PeriodicTasks: Sendable {
  private let shared: SharedMemberState
  private let clock: any Clock
  private let corruptionCheck: CorruptionCheck
  private let quarantine: CorruptionQuarantine
  private let upgrades: UpgradeCoordinator
  private let isPublishing = Atomic<Bool>(false)

  init(shared: SharedMemberState, clock: any Clock, upgrades: UpgradeCoordinator) {
    self.upgrades = upgrades
    self.shared = shared
    self.clock = clock
    corruptionCheck = CorruptionCheck(shared: shared, clock: clock)
    quarantine = CorruptionQuarantine(shared: shared, clock: clock)
  }

  func tick(_ now: MonotonicTime) {
    // The coordinator must see what an earlier release has published, before that is replaced.
    upgrades.tick(now)
    publishAttributes(now)
    corruptionCheck.tick(now)
    quarantine.tick(now)
    // A joining member's empty store is no base for measuring growth.
    if shared.hasData.load(ordering: .acquiring) { shared.usageSamples.tick(now, shared.store) }
  }

  /// Publishes this member's name and client URLs to the cluster, if they have changed.
  private func publishAttributes(_ now: MonotonicTime) {
    guard shared.needsPublication.load(ordering: .relaxed) else { return }
    let begins = isPublishing.compareExchange(
      expected: false, desired: true, ordering: .acquiringAndReleasing)
    guard begins.exchanged else { return }
    let configuration = shared.configuration
    let command = Command.memberAttributes(
      shared.id, name: configuration.name, clientURLs: configuration.clientURLs,
      level: shared.publishedLevel)
    Member.submit(
      command, by: .member, at: now, within: configuration.requestTimeout, to: shared
    ) { [self] _, _ in isPublishing.store(false, ordering: .releasing) }
  }
}
