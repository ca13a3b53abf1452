internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import Synchronization

/// A request on its way to the replica thread.
struct Submission: Sendable {
  /// Receives a proposal's result and its timings. The timings are nil if the proposal was rejected early.
  typealias ProposalCompletion =
    @Sendable (Result<CommandResult, ProposalError>, WriteTimings?) ->
    Void

  /// The times at which a request was submitted, dequeued and written to the log.
  struct Marks: Sendable {
    var arrived: MonotonicTime
    var taken: MonotonicTime
    var logged: MonotonicTime
  }

  enum Kind: Sendable {
    /// A write. The replica thread assigns the proposal's request ID.
    case propose(Proposal, ProposalCompletion)
    case renewLease(LeaseID, @Sendable (Result<Int64, ProposalError>) -> Void)
    case leaseTimeToLive(LeaseID, @Sendable (Result<LeaseStatus, ProposalError>) -> Void)
    case leases(@Sendable (Result<[LeaseID], ProposalError>) -> Void)
    /// Linearizable reads that share one ReadIndex round.
    case reads([@Sendable (Result<Void, ProposalError>) -> Void])
  }

  var kind: Kind
  /// The request times out if it has not been passed to the replica by this time.
  var deadline: MonotonicTime
  var marks: Marks

  init(kind: Kind, arrived: MonotonicTime, deadline: MonotonicTime) {
    self.kind = kind
    self.deadline = deadline
    marks = Marks(arrived: arrived, taken: arrived, logged: arrived)
  }

  func refuse(_ error: ProposalError) {
    switch kind {
    case .propose(_, let completion): completion(.failure(error), nil)
    case .renewLease(_, let completion): completion(.failure(error))
    case .leaseTimeToLive(_, let completion): completion(.failure(error))
    case .leases(let completion): completion(.failure(error))
    case .reads(let completions): for completion in completions { completion(.failure(error)) }
    }
  }

  /// Completes the request with the replica's result.
  ///
  /// - Parameter times: when a proposal was committed, and when it was applied.
  func complete(
    _ result: Result<ReplicaResponse, ProposalError>,
    _ times: (agreed: MonotonicTime, applied: MonotonicTime)? = nil
  ) {
    switch (kind, result) {
    case (.propose(let proposal, let completion), .failure(let error)):
      completion(.failure(error), times.map { WriteTimings(proposal, marks, $0) })
    case (.propose(let proposal, let completion), .success(.command(let result))):
      completion(.success(result), times.map { WriteTimings(proposal, marks, $0) })
    case (_, .failure(let error)): refuse(error)
    case (.renewLease(_, let completion), .success(.leaseRenewed(let seconds))):
      completion(.success(seconds))
    case (.leaseTimeToLive(_, let completion), .success(.leaseTimeToLive(let granted, let left))):
      completion(.success(LeaseStatus(grantedSeconds: granted, remainingSeconds: left)))
    case (.leases(let completion), .success(.leases(let leases))): completion(.success(leases))
    case (.reads(let completions), .success(.readable)):
      for completion in completions { completion(.success(())) }
    default: invariant(false, "the response does not match its request: \(result)")
    }
  }
}
