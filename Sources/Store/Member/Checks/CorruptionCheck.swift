internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// The leader's periodic comparison of the members' history hashes: at the compacted revision after each compaction
/// and, if configured, at the current revision.
///
/// The hash covers the logical history, not the engine's contents, so it is equal on consistent members. A member that
/// differs from the majority gets the CORRUPT alarm. If no hash has a majority, all members get it. A mismatch must be
/// seen twice before the alarm is raised.
final class CorruptionCheck: Sendable {
  private struct State {
    var next: MonotonicTime
    var nextSweep: MonotonicTime
    /// The last compacted revision at which all members had the same hash.
    var checked = Revision.zero
    var suspects: Set<MemberID> = []
    var isRunning = false
  }

  private let shared: SharedMemberState
  private let clock: any Clock
  private let interval: Duration
  private let sweepInterval: Duration
  private let state: Mutex<State>

  init(shared: SharedMemberState, clock: any Clock) {
    self.shared = shared
    self.clock = clock
    interval = .seconds(shared.configuration.historyCheckSeconds)
    sweepInterval = .seconds(shared.configuration.historySweepSeconds)
    state = Mutex(State(next: clock.now() + interval, nextSweep: clock.now() + sweepInterval))
  }

  /// Starts a comparison of the members' hashes if one is due.
  func tick(_ now: MonotonicTime) {
    guard shared.isLeading else { return }
    let others = shared.cluster.withLock { $0.members.map(\.id) }.filter { $0 != shared.id }
    guard !others.isEmpty, let messenger = shared.peers else { return }
    let floor = shared.store.compactedRevision
    enum Due { case compaction, sweep }
    let due = state.withLock { state -> Due? in
      if state.isRunning { return nil }
      var due: Due?
      if interval > .zero, now >= state.next, floor > state.checked {
        due = .compaction
      } else if sweepInterval > .zero, now >= state.nextSweep {
        due = .sweep
      }
      state.isRunning = due != nil
      return due
    }
    guard let due else { return }
    let revision = due == .compaction ? floor : shared.store.currentRevision
    HashComparison.begin(shared, messenger, others, at: revision) { [self] responses, revision in
      conclude(responses, at: revision, isSweep: due == .sweep)
    }
  }

  /// Returns the members whose hash differs from the majority's, or all of them if the hashes differ and none has a
  /// majority.
  static func minority(_ hashes: [MemberID: Int64], of members: Int) -> Set<MemberID> {
    let counts = Dictionary(grouping: hashes, by: \.value).mapValues(\.count)
    if counts.count < 2 { return [] }
    guard let majorityHash = counts.first(where: { $0.value > members / 2 })?.key else {
      return Set(hashes.keys)
    }
    return Set(hashes.filter { $0.value != majorityHash }.keys)
  }

  private func conclude(
    _ responses: [MemberID: HashComparison.Response], at revision: Revision, isSweep: Bool
  ) {
    let members = shared.cluster.withLock { $0.members.count }
    let hashes = HashComparison.comparable(responses, with: shared.id)
    let minority = Self.minority(hashes, of: members)
    let confirmed = state.withLock { state in
      state.isRunning = false
      let confirmed = minority.intersection(state.suspects)
      state.suspects = minority
      let again = clock.now() + .seconds(1)
      if isSweep {
        state.nextSweep = minority.isEmpty ? clock.now() + sweepInterval : again
      } else {
        state.next = minority.isEmpty ? clock.now() + interval : again
        if minority.isEmpty, hashes.count == members { state.checked = revision }
      }
      return confirmed
    }
    for member in confirmed.sorted() { Self.raiseCorruptAlarm(member, at: revision, shared, clock) }
  }

  /// Raises the CORRUPT alarm for a member, unless it is already active.
  static func raiseCorruptAlarm(
    _ member: MemberID, at revision: Revision, _ shared: SharedMemberState, _ clock: any Clock
  ) {
    if shared.cluster.withLock({ $0.hasAlarm(.corrupt, of: member) }) { return }
    shared.configuration.log(
      MemberNotice(
        .error, "a member's history differs from that of the others",
        [.init("member", "\(member)"), .init("revision", "\(revision)")]))
    Member.submit(
      .alarm(.activate, member, .corrupt), by: .member, at: clock.now(),
      within: shared.configuration.requestTimeout, to: shared
    ) { _, _ in }
  }
}
