package import KeelsonPrimitives

/// Groups changes as they arrive, and returns each operation once its client has paused.
///
/// An operation that gets further writes or consequences is returned again, with all of them.
package struct OperationFeed {
  /// The revision through which changes have been added.
  package private(set) var newest: Revision
  /// The revision through which operations have been returned.
  private var settled: Revision
  /// When the revisions after `settled` arrived. The leader's clock may differ from this one.
  private var arrivals: [(revision: Revision, time: Duration)] = []
  private var changes: [StoreChange] = []
  private let scope: OperationScope

  package init(after start: Revision, in scope: OperationScope) {
    self.scope = scope
    newest = start
    settled = start
  }

  /// - Parameter added: the changes after `newest`, oldest first.
  /// - Parameter revision: the last one that was read.
  package mutating func add(_ added: [StoreChange], through revision: Revision, at now: Duration)
    -> [Operation]
  {
    changes = Array((changes + added).suffix(OperationLimits.listedChanges))
    newest = max(newest, revision)
    arrivals.append((newest, now))

    let pause = Duration.seconds(OperationLimits.operationPauseSeconds)
    let due = arrivals.prefix { now - $0.time > pause }
    guard let end = due.last?.revision else { return [] }
    arrivals.removeFirst(due.count)

    let start = settled
    settled = end
    guard changes.last?.revision ?? .zero > start else { return [] }
    return Operation.group(changes, in: scope).filter { operation in
      let last = max(operation.last.revision, operation.consequences.last?.revision ?? .zero)
      return start < last && last <= end
    }
  }
}
