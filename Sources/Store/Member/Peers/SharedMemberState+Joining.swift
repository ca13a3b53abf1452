internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

extension SharedMemberState {
  /// Passes an event to the `JoinStateMachine`, and carries out its actions.
  /// - Returns: the identity to rejoin with, which only `memberLists` can lead to.
  @discardableResult
  func stepJoining(_ event: JoinStateMachine.Event) -> JoinStateMachine.Membership? {
    let actions = joining.withLock { machine in
      let actions = machine.step(event)
      // Under the lock, no offer of a bootstrap can overtake the message that withdraws from it.
      for case .deliver(let messages) in actions { queue.add(messages) }
      isProposing.store(machine.awaited != nil, ordering: .releasing)
      return actions
    }

    for action in actions {
      switch action {
      case .deliver: queue.signal()
      case .fetchMemberLists(let urls):
        Task { [queue, fetch = configuration.fetchMemberLists] in
          queue.add(.memberLists(await fetch(urls)))
        }
      case .report(let advice): configuration.log(MemberNotice(.error, advice.description))
      case .exit(let peer): queue.add(.removed(by: peer))
      case .rejoin(let membership): return membership
      }
    }
    return nil
  }
}
