internal import KeelsonClient
internal import KeelsonPrimitives

/// Consecutive source revisions that are applied to the destination in one transaction.
struct ChangeBatch {
  private let operationsMax: Int
  private let bytesMax: Int
  private(set) var operations: [Operation] = []
  private(set) var lastRevision: Revision?
  private var keys: Set<Bytes> = []
  private var byteCount = 0

  init(operationsMax: Int, bytesMax: Int) {
    self.operationsMax = operationsMax
    self.bytesMax = bytesMax
  }

  /// Returns whether a change fits: the batch must stay within the server's limits, and must not write a key twice.
  func canAdd(_ change: RevisionChange) -> Bool {
    operations.isEmpty
      || operations.count + change.operations.count <= operationsMax
        && byteCount + change.byteCount <= bytesMax && keys.isDisjoint(with: change.keys)
  }

  mutating func add(_ change: RevisionChange) {
    operations += change.operations
    keys.formUnion(change.keys)
    byteCount += change.byteCount
    lastRevision = change.revision
  }

  mutating func removeAll() {
    self = ChangeBatch(operationsMax: operationsMax, bytesMax: bytesMax)
  }
}

/// Passes watch responses from the receiving task to the writing task, which can wait with a timeout. The queue holds
/// one response, so a slow destination applies backpressure.
actor ResponseQueue {
  enum Item {
    case response(WatchResponse)
    /// The timeout expired.
    case nothing
    /// The watch's task has finished.
    case end
  }

  private var response: WatchResponse?
  private var hasEnded = false
  private var failure: (any Error)?

  func put(_ new: WatchResponse) async {
    while response != nil, !Task.isCancelled { try? await Task.sleep(for: .milliseconds(1)) }
    response = new
  }

  func end(with error: (any Error)?) {
    hasEnded = true
    failure = error
  }

  func take(waiting: Duration) async throws -> Item {
    let deadline = ContinuousClock.now + waiting
    while true {
      if let next = response {
        response = nil
        return .response(next)
      }
      if let failure { throw failure }
      if hasEnded { return .end }
      if ContinuousClock.now >= deadline { return .nothing }
      try await Task.sleep(for: .milliseconds(1))
    }
  }
}
