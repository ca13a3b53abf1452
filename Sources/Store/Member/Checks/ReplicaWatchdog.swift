internal import KeelsonEngine
internal import KeelsonMVCC
internal import KeelsonReplicaCore
internal import Synchronization

/// Runs `Availability` and `DurableProgress`, and tells the observers when clients must leave.
///
/// A replica that hangs cannot notice that the cluster goes on without it. So the watchdog has a
/// thread of its own, which waits neither for the disk nor for the store's lock. Thread-safe.
final class ReplicaWatchdog: Sendable {
  private struct State {
    var availability: Availability
    var observers: [@Sendable (_ isAvailable: Bool) -> Void] = []
  }

  private let state: Mutex<State>
  private let progress: Mutex<DurableProgress>
  private let hasCause = Atomic<Bool>(false)
  private let wake = FutexSignal()

  init(electionTimeoutMilliseconds: Int) {
    let availability = Availability(electionTimeoutMilliseconds: electionTimeoutMilliseconds)
    state = Mutex(State(availability: availability))
    progress = Mutex(DurableProgress(electionTimeoutMilliseconds: electionTimeoutMilliseconds))
  }

  var isHung: Bool { state.withLock { $0.availability.cause == .hung } }

  var stalledStorage: StalledStorage? { progress.withLock { $0.stalled } }

  /// Whether clients are being sent away. Cost: one atomic load.
  var isUnavailable: Bool { hasCause.load(ordering: .acquiring) }

  func observe(_ observer: @escaping @Sendable (_ isAvailable: Bool) -> Void) {
    state.withLock { $0.observers.append(observer) }
  }

  /// Passes an event to the `Availability`, and executes its action.
  /// - Returns: whether a hang has ended.
  @discardableResult
  func step(_ event: Availability.Event, _ shared: SharedMemberState) -> Bool {
    // Actions run under the lock, so that those of two threads cannot overtake each other.
    let (action, earlierCause) = state.withLock { state in
      let earlierCause = state.availability.cause
      let action = state.availability.step(event)
      if action == .sendAway(.hung) { shared.publishHang() }
      if let action {
        // The observers come first, so that GOAWAY precedes the refusals.
        for observer in state.observers { observer(action == .takeBack) }
        hasCause.store(action != .takeBack, ordering: .releasing)
      }
      return (action, earlierCause)
    }
    guard let action, action != .repeatSendAway else { return false }
    shared.configuration.log(Self.notice(of: action))
    return earlierCause == .hung
  }

  private static func notice(of action: Availability.Action) -> MemberNotice {
    guard case .sendAway(let cause) = action else {
      return MemberNotice(.information, "this member takes clients again")
    }
    // The other causes have log lines of their own.
    let isHung = cause == .hung
    let advice = isHung ? ": check its disk" : ""
    return MemberNotice(
      isHung ? .error : .information,
      "this member sends its clients away, because \(cause.rawValue)\(advice)")
  }

  /// Runs the checks until the member stops.
  func run(_ shared: SharedMemberState) {
    while !shared.isStopping.load(ordering: .relaxed) {
      let isInstalling = shared.isInstallingSnapshot.load(ordering: .relaxed)
      step(.check(isInstallingSnapshot: isInstalling), shared)
      if isHung { shared.queue.refuseQueued(.noLeader) }
      // A member without peers only waits for the first one, and need not wake up as often.
      let needsChecks = state.withLock { $0.availability.needsChecks }
      let milliseconds = needsChecks ? Availability.checkMilliseconds : 1_000
      wake.wait(timeoutNanoseconds: Int64(milliseconds) * 1_000_000)
      sampleProgress(of: shared, afterMilliseconds: isInstalling ? 0 : milliseconds)
    }
  }

  private func sampleProgress(of shared: SharedMemberState, afterMilliseconds interval: Int) {
    let unsynced = shared.unsyncedIndex.load(ordering: .relaxed)
    let steps = shared.counters.engineSteps.load(ordering: .relaxed)
    let sample = DurableProgress.Sample(
      unsyncedIndex: unsynced == 0 ? nil : unsynced,
      engineSteps: steps + shared.store.engine.fileSteps,
      logProbe: shared.logProbe.pendingWrite, dataProbe: shared.dataProbe.pendingWrite)
    progress.withLock { $0.note(sample, afterMilliseconds: interval) }
  }

  /// Makes `run` notice at once that the member is stopping.
  func interrupt() { wake.signal() }
}
