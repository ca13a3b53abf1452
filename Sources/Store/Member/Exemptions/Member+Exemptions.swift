package import KeelsonMVCC
internal import KeelsonPrimitives
package import KeelsonReplicaCore
internal import Synchronization

/// Admitting a write by its purpose, after the leader has refused it for a lack of space.
///
/// The receiving member decides this, so the leader's replica thread never decodes an object, and a
/// write that fits pays nothing for it.
extension Member {
  /// Proposes a transaction again if its purpose exempts it from a refusal. Otherwise it completes
  /// with that refusal.
  package func retryIfExempt(
    _ transaction: TransactionOperation, from origin: WriteOrigin, by author: CommandAuthor,
    after refusal: ProposalError,
    completion: @escaping @Sendable (Result<CommandResult, ProposalError>) -> Void
  ) {
    @Sendable func finish(with command: Command?) {
      guard let command else { return completion(.failure(refusal)) }
      propose(command, by: author) { result, _ in completion(result) }
    }

    guard refusal.isLackOfSpace else { return finish(with: nil) }
    if case .declared(let purpose) = origin {
      return finish(with: purpose.overrides(refusal) ? .cleanup(transaction) : nil)
    }
    guard let updates = transaction.conditionalUpdates else { return finish(with: nil) }

    // A follower may not have the records yet that the updates replace.
    linearizableRead { [self] result in
      if case .failure(let error) = result { return completion(.failure(error)) }
      let isQueued = runRead { [self] in
        switch verdict(on: updates, from: origin, against: refusal, isDryRun: false) {
        case .exempt: finish(with: .cleanup(transaction))
        case .refused: finish(with: nil)
        case .outdated:
          // The conditions can never hold again. The client needs that conflict in order to retry.
          var conflicting = transaction
          conflicting.success = []
          finish(with: .store(.transaction(conflicting)))
        }
      }
      if !isQueued { completion(.failure(.tooManyRequests)) }
    }
  }

  /// Returns the error with which a budget would refuse a transaction now. It may block.
  package func budgetRefusal(of transaction: TransactionOperation, from origin: WriteOrigin)
    -> ProposalError?
  {
    guard let refusal = budgets.refusal(of: transaction) else { return nil }
    guard let updates = transaction.conditionalUpdates else { return refusal }
    let verdict = verdict(on: updates, from: origin, against: refusal, isDryRun: true)
    return verdict == .exempt ? nil : refusal
  }

  private enum Verdict { case exempt, refused, outdated }

  private func verdict(
    on updates: [ConditionalUpdate], from origin: WriteOrigin, against refusal: ProposalError,
    isDryRun: Bool
  ) -> Verdict {
    for (put, expected) in updates {
      guard let found = try? store.range(RangeOperation(KeyRange(put.key))),
        expected <= found.revision
      else { return .refused }
      guard let record = found.records.first, record.revision.main == expected else {
        return .outdated
      }
      guard let effect = configuration.classifyUpdate(store, record, put.value) else {
        return .refused
      }

      let update = ExemptionLedger.Update(
        record: record, newByteCount: put.value.count, effect: effect)
      let isGranted = exemptions.withLock {
        $0.grant(update, from: origin, against: refusal, isDryRun: isDryRun)
      }
      if !isGranted { return .refused }
    }
    return .exempt
  }
}

/// A put, and the revision of the record that it replaces.
private typealias ConditionalUpdate = (put: PutOperation, expected: Revision)

extension TransactionOperation {
  /// The puts, if each of them replaces one exact revision of its key, as those of an API server
  /// do. Only then is it known beforehand what they change.
  fileprivate var conditionalUpdates: [ConditionalUpdate]? {
    if failure.contains(where: \.containsPut) { return nil }
    var revisions: [Bytes: Revision] = [:]
    for comparison in comparisons where comparison.keys.isSingleKey {
      guard comparison.relation == .equal, case .modRevision(let number) = comparison.target,
        number > 0
      else { continue }
      revisions[comparison.keys.key] = Revision(number)
    }

    var updates: [ConditionalUpdate] = []
    for step in success {
      switch step {
      case .put(let put):
        guard let expected = revisions[put.key], !put.ignoresValue else { return nil }
        updates.append((put, expected))
      // A put that follows the deletion of its key creates another object.
      case .deleteRange(let deletion): revisions[deletion.keys.key] = nil
      case .transaction: return nil
      case .range: break
      }
    }
    return updates
  }
}
