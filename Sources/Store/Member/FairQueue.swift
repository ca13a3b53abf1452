internal import DequeModule
package import KeelsonPrimitives

/// Waiting work, which is served round-robin by user, and in order for each user.
package struct FairQueue: Sendable {
  /// Identifies the user for whom work is done.
  package struct Flow: Hashable, Sendable {
    private let id: Int

    /// Work that has no user yet, or that many users wait for.
    package static let shared = Flow(id: 0)

    private init(id: Int) { self.id = id }

    /// Keeps only a seeded hash, so that a long name costs nothing while the queue is locked.
    package init(user: ByteString) {
      var (user, hasher) = (user, Hasher())
      user.withUTF8 { unsafe hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
      id = hasher.finalize() | 1
    }
  }

  package enum Step: Sendable {
    case single
    /// The start of a request with many steps. It is rejected if its user has this many steps, or
    /// later steps, waiting.
    case first(waitingMax: Int, laterMax: Int)
    case later
  }

  private struct Backlog {
    var steps = Deque<(isLater: Bool, body: @Sendable () -> Void)>()
    var laterCount = 0
  }

  private var backlogs: [Flow: Backlog] = [:]
  /// The keys of `backlogs`, in the order in which they are served.
  private var order = Deque<Flow>()
  private(set) var count = 0

  /// Queues `body`, or returns false. Beyond `countMax`, as much again is reserved for users who
  /// have less than a 64th of it, so that busy users cannot fill the queue for the others.
  mutating func append(
    _ step: Step, of flow: Flow, countMax: Int, _ body: @escaping @Sendable () -> Void
  ) -> Bool {
    let (own, later) = backlogs[flow].map { ($0.steps.count, $0.laterCount) } ?? (0, 0)
    if count >= countMax, own >= countMax / 64 || count / 2 >= countMax { return false }
    if case .first(let waitingMax, let laterMax) = step, own >= waitingMax || later >= laterMax {
      return false
    }

    let isLater = if case .later = step { true } else { false }
    if own == 0 { order.append(flow) }
    backlogs[flow, default: Backlog()].steps.append((isLater, body))
    if isLater { backlogs[flow]?.laterCount += 1 }
    count += 1
    return true
  }

  /// Returns the position of the next flow that may run.
  func nextTurn(where mayRun: (Flow) -> Bool) -> Int? { order.firstIndex(where: mayRun) }

  /// Removes the oldest work of the flow at a position, which then goes last.
  mutating func take(turn: Int) -> (flow: Flow, body: @Sendable () -> Void) {
    let flow = order.remove(at: turn)
    guard var backlog = backlogs.removeValue(forKey: flow), let step = backlog.steps.popFirst()
    else { fatalError("a flow without work has a turn") }
    if step.isLater { backlog.laterCount -= 1 }
    if !backlog.steps.isEmpty {
      backlogs[flow] = backlog
      order.append(flow)
    }
    count -= 1
    return (flow, step.body)
  }
}
