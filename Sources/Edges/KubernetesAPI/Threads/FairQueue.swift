internal import DequeModule
internal import Synchronization

/// Shares reader threads between users, round-robin, so that one user's lists delay another's by only one chunk each.
final class FairQueue: Sendable {
  typealias Work = @Sendable () -> Void

  enum Step: Sendable {
    /// The start of a request, which is rejected if its user has too many others waiting.
    case first
    /// A later chunk of a request that was admitted.
    case later
  }

  /// The waiting work of one user.
  private struct Flow {
    var waiting = Deque<(step: Step, work: Work)>()
    var laterSteps = 0

    var admitsRequests: Bool {
      waiting.count < KubernetesLimits.waitingListsOfOneUser
        && laterSteps < KubernetesLimits.largeListsOfOneUser
    }
  }

  private struct State {
    var flows: [String: Flow] = [:]
    /// The keys of `flows`, in the order in which they are served.
    var order = Deque<String>()
    var waiting = 0
    var running = 0

    func admits(_ step: Step, of user: String) -> Bool {
      // Busy users cannot fill the queue for those who have nothing in it.
      guard let flow = flows[user] else { return waiting < 2 * KubernetesLimits.waitingObjectReads }
      return waiting < KubernetesLimits.waitingObjectReads
        && (step == .later || flow.admitsRequests)
    }

    /// Returns the next work, or else frees the caller's slot.
    mutating func takeNext() -> Work? {
      guard let user = order.popFirst(), let (step, work) = flows[user]?.waiting.popFirst() else {
        running -= 1
        return nil
      }
      waiting -= 1
      if step == .later { flows[user]?.laterSteps -= 1 }
      if flows[user]?.waiting.isEmpty == true { flows[user] = nil } else { order.append(user) }
      return work
    }
  }

  private let slots: Int
  private let execute: @Sendable (@escaping Work) -> Bool
  private let state = Mutex(State())

  /// - Parameter slots: how much work runs at once.
  /// - Parameter execute: runs work on another thread. Returns false only once the threads have stopped.
  init(slots: Int, execute: @escaping @Sendable (@escaping Work) -> Bool) {
    (self.slots, self.execute) = (slots, execute)
  }

  /// The number of users with waiting work.
  var waitingUsers: Int { state.withLock { $0.order.count } }

  /// Queues work. Returns false if it is rejected.
  func submit(_ step: Step, of user: String, _ work: @escaping Work) -> Bool {
    let (isAdmitted, hasSlot) = state.withLock { state in
      if state.running < slots {
        state.running += 1
        return (true, true)
      }
      guard state.admits(step, of: user) else { return (false, false) }
      if state.flows[user] == nil { state.order.append(user) }
      state.flows[user, default: Flow()].waiting.append((step, work))
      if step == .later { state.flows[user]?.laterSteps += 1 }
      state.waiting += 1
      return (true, false)
    }
    // Waking a thread with the lock held would make that thread wait for it.
    guard hasSlot, !execute({ self.run(work) }) else { return isAdmitted }
    state.withLock { $0.running -= 1 }
    return false
  }

  private func run(_ work: Work) {
    work()
    // Queue the next work behind the thread pool's other reads. If the pool has closed, it must still run.
    while let next = state.withLock({ $0.takeNext() }), !execute({ self.run(next) }) { next() }
  }
}
