internal import Member
internal import Primitives
internal import Synchronization

/// Uses the member's threads for reads, but never all of them: etcd's clients always find one.
///
/// What may take longer than others should wait has places of its own, which are fewer: the rest goes on whatever becomes of it.
final class ReaderScheduler: Sendable {
  /// Where work waits for a place. The lines take turns, so a request for one object does not wait for a piece of each of a
  /// hundred lists.
  enum Lane: Int, CaseIterable {
    /// One object, a login, a decision.
    case single
    /// The beginning of a list or a watch, and whatever has a very long body.
    case bulk
    /// The further pieces of lists and watches.
    case stream
  }

  private let short: ReaderSlots
  private let long: ReaderSlots

  /// Keys that take long to be counted, and objects that take long to be read and looked through: about 50 ms.
  static let longCountKeys = 100_000
  static let longReadObjects = 5_000

  init(_ member: Member) {
    // Of the member's four threads; it has three for long reads, and members that lag behind need one of them.
    short = ReaderSlots(3) { member.runRead($0) }
    long = ReaderSlots(2) { member.runLongRead($0) }
  }

  /// Runs something that may wait for the engine, or takes long; false if too much waits already.
  /// - Parameter isLong: whether others should not wait for it.
  func run(
    in lane: Lane = .single, isLong: Bool = false, _ body: @escaping @Sendable () -> Void
  ) -> Bool {
    (isLong ? long : short).run(in: lane, body)
  }
}

/// Some of the member's threads, and what waits for them.
private final class ReaderSlots: Sendable {
  private struct State {
    /// Threads at work.
    var busy = 0
    /// By the lines' numbers.
    var waiting = ReaderScheduler.Lane.allCases.map { _ in WaitingWork() }
    /// The line whose turn it was last.
    var lastLane = 0

    var waitingCount: Int { waiting.reduce(0) { $0 + $1.count } }

    /// Takes the first of the next line in which something waits.
    mutating func popNext() -> (@Sendable () -> Void)? {
      for _ in waiting.indices {
        lastLane = (lastLane + 1) % waiting.count
        if let body = waiting[lastLane].popFirst() { return body }
      }
      return nil
    }
  }

  private let busyMax: Int
  private let submit: @Sendable (@escaping @Sendable () -> Void) -> Bool
  private let state = Mutex(State())

  /// - Parameter busyMax: threads that work at once.
  /// - Parameter submit: has a thread run something; false if too much waits for one.
  init(_ busyMax: Int, _ submit: @escaping @Sendable (@escaping @Sendable () -> Void) -> Bool) {
    self.busyMax = busyMax
    self.submit = submit
  }

  func run(in lane: ReaderScheduler.Lane, _ body: @escaping @Sendable () -> Void) -> Bool {
    let startsNow = state.withLock { state -> Bool? in
      if state.busy < busyMax {
        state.busy += 1
        return true
      }
      if state.waitingCount >= KubernetesLimits.waitingObjectReads { return nil }
      state.waiting[lane.rawValue].append(body)
      return false
    }
    guard let startsNow else { return false }
    if !startsNow || submit({ self.work(body) }) { return true }
    // Whoever waits does so for others that are at work.
    state.withLock { $0.busy -= 1 }
    return false
  }

  /// Does one thing, and has the next one done in its turn among those of etcd's clients.
  private func work(_ body: @Sendable () -> Void) {
    body()
    while let next = takeNext() {
      if submit({ self.work(next) }) { return }
      next()
    }
  }

  /// The next thing to do; nil if there is none, and one thread fewer is at work.
  private func takeNext() -> (@Sendable () -> Void)? {
    state.withLock { state in
      let next = state.popNext()
      if next == nil { state.busy -= 1 }
      return next
    }
  }
}
