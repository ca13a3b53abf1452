internal import KeelsonAPIMachinery
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonReplicaCore
internal import KeelsonSerialization

/// The commit of single writes, applies and recoveries.
extension WriteContext {
  enum CommitOutcome: Sendable {
    /// The revisions of the first and the last write, which differ in a batch.
    case written(first: Revision, last: Revision)
    /// A condition has failed. This is the record of the first one's key, as it is stored.
    case conflict(Record?)
    case tooLarge
    case noSpace(ProposalError)
    case failed(APIError)

    var isWritten: Bool { if case .written = self { true } else { false } }
  }

  /// Encrypts and proposes a transaction. It does not block, and calls `completion` on any thread.
  func commit(
    _ changes: RecordTransaction, by author: ChangeAuthor?,
    completion: @escaping @Sendable (CommitOutcome, WriteTimings?) -> Void
  ) {
    if member.isUnavailable { return completion(.failed(.noLeader), nil) }
    var transaction: TransactionOperation
    do throws(APIError) { transaction = try TransactionOperation(changes, in: store) } catch {
      return completion(.failed(error), nil)
    }
    transaction.isBatch = changes.isBatch || changes.writesSiblings
    if let first = changes.conditions.first {
      transaction.failure = [.range(RangeOperation(KeyRange(first.key)))]
    }

    let proposer = member.administrator(for: author)
    let origin = changes.isEssential ? WriteOrigin.declared(.essential) : .apiServer
    member.propose(.store(.transaction(transaction)), by: proposer) {
      [member, transaction] result, timings in
      guard case .failure(let refusal) = result else {
        return completion(CommitOutcome(result), timings)
      }
      member.retryIfExempt(transaction, from: origin, by: proposer, after: refusal) {
        completion(CommitOutcome($0), timings)
      }
    }
  }

  /// Returns the error for `CommitOutcome.noSpace`. It takes locks, so it is not for the completion.
  func error(forRefusal refusal: ProposalError) -> APIError {
    refusal == .noSpace ? .storeFull(member) : APIError(refusal)
  }

  /// Returns the error with which a storage budget would refuse a transaction. It may block.
  func budgetError(of changes: RecordTransaction) throws(APIError) -> APIError? {
    let transaction = try TransactionOperation(changes, in: store)
    return member.budgetRefusal(of: transaction, from: .apiServer).map(APIError.init)
  }
}

extension WriteContext.CommitOutcome {
  fileprivate init(_ result: Result<CommandResult, ProposalError>) {
    switch result {
    case .success(.store(.transaction(let done))) where done.succeeded:
      self = .written(first: done.firstRevision, last: done.revision)
    case .success(.store(.transaction(let done))):
      guard case .range(let range)? = done.steps.first else {
        fatalError("a failed transaction returned no range")
      }
      self = .conflict(range.records.first)
    case .success(let other): fatalError("a transaction returned \(other)")
    case .failure(.requestTooLarge): self = .tooLarge
    case .failure(let error) where error.isLackOfSpace: self = .noSpace(error)
    case .failure(let error): self = .failed(APIError(error))
    }
  }
}
