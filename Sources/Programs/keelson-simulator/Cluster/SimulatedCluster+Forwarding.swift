import KeelsonClientHistory
import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonSimulation

/// The calls that forward proposals from followers to the leader. As in the server, they are not retried: if the
/// network loses a call or its response, the follower waits for its log or its timeout.
struct ForwardedCalls {
  /// One proposal of a forwarded call.
  struct Pending {
    var call: Call
    var number: UInt64
  }

  /// A batch of forwarded proposals.
  struct Call {
    var from: MemberID
    /// The number of times the forwarding member had started. If it has restarted since, it ignores the response.
    var incarnation: Int
    var to: MemberID
    var proposals: [ForwardedProposal]
  }

  /// The forwarded proposals by their request ID on the leader.
  var proposals: [RequestID: Pending] = [:]
}

extension SimulatedCluster {
  func forward(_ proposals: [ForwardedProposal], from member: SimulatedMember, to leader: MemberID)
  {
    let call = ForwardedCalls.Call(
      from: member.id, incarnation: member.incarnation, to: leader, proposals: proposals)
    let arrivals = arrivals(from: member.id, to: leader)
    // A connection never duplicates a call.
    guard let arrival = arrivals.first else { return mark(.lostForward) }
    queue.plan(.forwarded(call), at: arrival)
  }

  /// Delivers a call to the member that was leader when it was sent.
  func take(_ call: ForwardedCalls.Call) {
    let leader = member(call.to)
    guard leader.isUp else { return mark(.lostForward) }
    mark(.forwardedWrite)
    var requests: [ReplicaRequest] = []
    for proposal in call.proposals {
      guard let (command, author) = try? Command.decodeAuthored(proposal.payload) else {
        return fail(.operation, "a forwarded proposal cannot be read")
      }
      nextRequest += 1
      let id = RequestID(rawValue: nextRequest)
      forwardedCalls.proposals[id] = .init(call: call, number: proposal.number)
      requests.append(
        .propose(
          Proposal(
            id: id, command: command, by: author, payload: proposal.payload, term: proposal.term)))
    }
    step(leader, .requests(requests, leader.time(now)))
  }

  /// Handles the leader's result for a forwarded proposal, and returns false for any other request. Only rejections are
  /// sent back, because the follower responds to an accepted proposal when it applies the entry.
  func isForwarded(
    _ id: RequestID, _ result: Result<ReplicaResponse, ProposalError>
  ) -> Bool {
    guard let pending = forwardedCalls.proposals.removeValue(forKey: id) else { return false }
    if case .failure(let error) = result, error.isRefusal {
      respond(to: pending.call, .forwardRefused([(pending.number, error)]))
    }
    return true
  }

  private func respond(to call: ForwardedCalls.Call, _ response: ReplicaEvent) {
    let back = SimulatedNetwork.Link(from: call.to, to: call.from)
    let arrivals = network.arrivals(on: back, now: now + scenario.delay(to: call.from))
    guard let arrival = arrivals.first else { return mark(.lostForward) }
    queue.plan(.forwardResponse(response, call.from, incarnation: call.incarnation), at: arrival)
  }
}

extension ProposalError {
  /// Whether the leader rejects a proposal with this error. Any other error results from applying the entry, which
  /// every member does itself.
  fileprivate var isRefusal: Bool {
    switch self {
    case .stopped, .noLeader, .tooManyRequests, .timeout, .leaderChanged: true
    default: false
    }
  }
}
