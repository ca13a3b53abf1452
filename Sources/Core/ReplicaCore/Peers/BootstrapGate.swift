public import Environment
public import Primitives
public import Raft
internal import Synchronization

/// Delays a bootstrap, so that members of an existing cluster have time to prevent it.
///
/// Raft bootstraps once a majority of the initial members have no data. But they may have new disks while the cluster
/// runs on with members that joined later, or another initial member may be starting with restored data. So their
/// `bootstrap` messages are held: always for `delay`, for `missingMemberTimeout` if an initial member is missing, and
/// for as long as one of them belongs to another cluster.
public final class BootstrapGate: Sendable {
  private struct State {
    /// The last `bootstrap` message of each member.
    var messages: [MemberID: Message] = [:]
    /// Members that were found to belong to another cluster.
    var mismatched: Set<MemberID> = []
    /// When a majority of the initial members first requested a bootstrap.
    var majoritySince: MonotonicTime?
  }

  private let others: Set<MemberID>
  private let delay: Duration
  private let missingMemberTimeout: Duration
  private let isOpen: Atomic<Bool>
  private let state = Mutex(State())

  /// - Parameters:
  ///   - others: the other initial members. Empty if the cluster has been bootstrapped.
  ///   - delay: the minimum wait, which must exceed the reconnect interval of a running member.
  ///   - missingMemberTimeout: how long a majority waits for the remaining initial members.
  public init(
    awaiting others: [MemberID], delay: Duration, missingMemberTimeout: Duration = .seconds(5)
  ) {
    self.others = Set(others)
    self.delay = delay
    self.missingMemberTimeout = missingMemberTimeout
    isOpen = Atomic(others.isEmpty)
  }

  /// Returns whether this member and `count` others form a majority of the initial members.
  private func isMajority(_ count: Int) -> Bool { 2 * (count + 1) > others.count + 1 }

  /// Returns the messages to deliver to Raft, holding back `bootstrap` messages until the delay has passed.
  public func pass(_ messages: [Message], at now: @autoclosure () -> MonotonicTime) -> [Message] {
    if isOpen.load(ordering: .acquiring) { return messages }
    return state.withLock { state in
      var passed: [Message] = []
      for message in messages {
        switch message.content {
        case .bootstrap where others.contains(message.from) && !isOpen.load(ordering: .relaxed):
          state.messages[message.from] = message
          state.mismatched.remove(message.from)
          // Without a majority Raft cannot bootstrap, so deliver the message. Raft then reports the missing members.
          if !isMajority(state.messages.count), state.mismatched.isEmpty { passed.append(message) }
        case .hasBegun, .append, .heartbeat, .snapshot:
          // The cluster already exists, so stop holding messages.
          isOpen.store(true, ordering: .releasing)
          passed.append(message)
        default: passed.append(message)
        }
      }
      if isOpen.load(ordering: .relaxed) || !isMajority(state.messages.count) { return passed }
      let now = now()
      let since = state.majoritySince ?? now
      state.majoritySince = since
      let wait = state.messages.count == others.count ? delay : max(delay, missingMemberTimeout)
      guard state.mismatched.isEmpty, now >= since + wait else { return passed }
      isOpen.store(true, ordering: .releasing)
      return passed + state.messages.values.sorted { $0.from < $1.from }
    }
  }

  /// Records that a member belongs to another cluster.
  /// - Returns: true if the mismatch is new and blocks this member's bootstrap.
  public func noteClusterMismatch(of member: MemberID) -> Bool {
    if isOpen.load(ordering: .acquiring) || !others.contains(member) { return false }
    return state.withLock { state in
      state.messages[member] = nil
      return state.mismatched.insert(member).inserted
    }
  }
}
