internal import Dispatch
internal import KeelsonMember
internal import KeelsonReplicaCore
internal import Synchronization

extension Member {
  /// Waits until the member has applied all acknowledged writes. Returns false if no leader confirms that in time.
  func catchUp(unless isCancelled: () -> Bool) -> Bool {
    wait(unless: isCancelled) { done in linearizableRead { done((try? $0.get()) != nil) } }
  }

  /// Proposes a command of the member's own, and returns whether it was applied in time.
  func commit(_ command: Command, unless isCancelled: () -> Bool) -> Bool {
    wait(unless: isCancelled) { done in
      propose(command, by: .member) { result, _ in done((try? result.get()) != nil) }
    }
  }

  private func wait(
    unless isCancelled: () -> Bool, _ start: (@escaping @Sendable (Bool) -> Void) -> Void
  ) -> Bool {
    let outcome = Atomic(false)
    let done = DispatchSemaphore(value: 0)
    start {
      outcome.store($0, ordering: .releasing)
      done.signal()
    }
    let deadline = ContinuousClock.now + configuration.requestTimeout
    while ContinuousClock.now < deadline, !isCancelled(),
      done.wait(timeout: .now() + 0.1) == .timedOut
    {}
    return outcome.load(ordering: .acquiring)
  }
}
