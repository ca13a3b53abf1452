internal import KeelsonEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// Keeps a possibly corrupt member from serving until its history hash matches the majority's. The quarantine starts
/// with the member's own CORRUPT alarm, which an operator must disarm first, or at startup with the initial corruption
/// check.
///
/// The initial check waits for the peers for only one request timeout, so that a member can start while they are down.
final class CorruptionQuarantine: Sendable {
  private struct State {
    /// When the initial corruption check stops waiting for peers. No other quarantine times out.
    var deadline: MonotonicTime?
    var isRunning = false
  }

  private let shared: SharedMemberState
  private let clock: any Clock
  private let state: Mutex<State>

  init(shared: SharedMemberState, clock: any Clock) {
    self.shared = shared
    self.clock = clock
    let hasCorruptAlarm = shared.cluster.withLock { $0.hasAlarm(.corrupt, of: shared.id) }
    let isInitialCheck = shared.isQuarantined.load(ordering: .relaxed) && !hasCorruptAlarm
    let deadline = clock.now() + shared.configuration.requestTimeout
    state = Mutex(State(deadline: isInitialCheck ? deadline : nil))
  }

  /// Starts a hash comparison if the member is suspected of corruption and has no CORRUPT alarm.
  func tick(_ now: MonotonicTime) {
    guard shared.isQuarantined.load(ordering: .relaxed) else { return }
    // Read first, so that an alarm is either seen below or changes this count.
    let suspicions = shared.suspicions.withLock { $0 }
    let (hasCorruptAlarm, members) = shared.cluster.withLock {
      ($0.hasAlarm(.corrupt, of: shared.id), $0.members.map(\.id))
    }
    if hasCorruptAlarm { return }
    let others = members.filter { $0 != shared.id }
    if members == [shared.id] { return lift("there is no other member", ifStill: suspicions) }
    guard let messenger = shared.peers, !others.isEmpty else { return }
    enum Step { case wait, begin, giveUp }
    let step = state.withLock { state -> Step in
      if suspicions == 0, let deadline = state.deadline, now >= deadline { return .giveUp }
      if state.isRunning { return .wait }
      state.isRunning = true
      return .begin
    }
    switch step {
    case .wait: break
    case .giveUp: lift("too few peers responded in time", ifStill: suspicions)
    case .begin:
      HashComparison.begin(shared, messenger, others, at: shared.store.currentRevision) {
        [self] responses, revision in
        conclude(responses, at: revision, of: members.count, suspicions: suspicions)
      }
    }
  }

  private func conclude(
    _ responses: [MemberID: HashComparison.Response], at revision: Revision, of members: Int,
    suspicions: Int
  ) {
    state.withLock { $0.isRunning = false }
    let hashes = HashComparison.comparable(responses, with: shared.id)
    guard let own = hashes[shared.id] else { return }
    if hashes.values.count(where: { $0 == own }) > members / 2 {
      return lift("this member's history matches the majority's", ifStill: suspicions)
    }
    // If no hash has a majority, the leader's check raises the alarm for all members.
    guard CorruptionCheck.minority(hashes, of: members) == [shared.id] else { return }
    state.withLock { $0.deadline = nil }
    CorruptionCheck.raiseCorruptAlarm(shared.id, at: revision, shared, clock)
  }

  /// Ends the quarantine, unless the data has become suspect again since the check began.
  private func lift(_ reason: String, ifStill suspicions: Int) {
    let isLifted = shared.suspicions.withLock { count in
      count == suspicions && shared.isQuarantined.exchange(false, ordering: .releasing)
    }
    guard isLifted else { return }

    shared.configuration.log(
      MemberNotice(
        .information, "the member serves again",
        [.init("reason", reason)]))
  }
}

/// Requests the history hash at one revision from all members.
enum HashComparison {
  struct Response: Hashable, Sendable {
    var hash: Int64
    var floor: Int64
  }

  private static let timeout = Duration.seconds(60)

  /// Sends the requests. `completion` gets the successful responses once every request has finished or timed out.
  static func begin(
    _ shared: SharedMemberState, _ messenger: any PeerMessenger, _ others: [MemberID],
    at revision: Revision,
    completion: @escaping @Sendable ([MemberID: Response], Revision) -> Void
  ) {
    let round = HashCollection(members: others.count + 1) { completion($0, revision) }
    let isTaken = shared.runLongRead { [shared] in
      let own = try? shared.store.hashKV(at: revision)
      round.note(
        shared.id, own.map { Response(hash: Int64($0.hash), floor: $0.compactRevision.rawValue) })
    }
    if !isTaken { round.note(shared.id, nil) }
    let request = PeerCallCodec.encode([revision.rawValue])
    for member in others {
      messenger.call(member, .hash, request, timeout: timeout) { result in
        let numbers = (try? result.get()).flatMap { try? PeerCallCodec.decodeResult($0).get() }
        round.note(
          member, numbers.flatMap { $0.count == 3 ? Response(hash: $0[0], floor: $0[2]) : nil })
      }
    }
  }

  /// Returns the hashes that are comparable with `member`'s: only members with the same compacted revision hash the
  /// same history.
  static func comparable(
    _ responses: [MemberID: Response], with member: MemberID
  ) -> [MemberID: Int64] {
    guard let own = responses[member] else { return [:] }
    return responses.filter { $0.value.floor == own.floor }.mapValues(\.hash)
  }
}

/// Collects the members' responses to one round of hash requests.
private final class HashCollection: Sendable {
  private struct State {
    var left: Int
    var responses: [MemberID: HashComparison.Response] = [:]
  }

  private let state: Mutex<State>
  private let completion: @Sendable ([MemberID: HashComparison.Response]) -> Void

  init(
    members: Int,
    completion: @escaping @Sendable ([MemberID: HashComparison.Response]) -> Void
  ) {
    state = Mutex(State(left: members))
    self.completion = completion
  }

  /// Records a member's response, or nil if its request failed.
  func note(_ member: MemberID, _ response: HashComparison.Response?) {
    let responses = state.withLock { state in
      state.responses[member] = response
      state.left -= 1
      return state.left == 0 ? state.responses : nil
    }
    if let responses { completion(responses) }
  }
}
