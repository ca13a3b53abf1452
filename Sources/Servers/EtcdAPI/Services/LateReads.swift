internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore

/// Moves the large reads of a write, which only affect its response, out of the apply path.
///
/// Applying an entry blocks all reads and writes on every member, and even its heartbeats. So the logged command only
/// counts these keys. The member that received the request reads them afterwards, at the revision that the count
/// reports.
struct LateReads: Sendable {
  private struct Read {
    /// The index of the count-only range that replaces this read, among the transaction's results.
    let index: Int
    let range: RangeOperation
    /// The records that a deletion will remove, read just before the proposal. Nil if the read is a range.
    var prefetched: RangeResult?
  }

  /// The rewritten command to propose.
  private(set) var command: Command
  private let isDeletion: Bool
  private var success: [Read] = []
  private var failure: [Read] = []

  /// Rewrites a command, or returns nil if it has no reads to defer. Small reads stay in the command, as do reads
  /// between two writes, whose intermediate state has no revision. May block.
  /// - Throws: a store error such as `noMemory`, before anything is written.
  init?(of command: Command, in store: Store) throws(StoreError) {
    var transaction = TransactionOperation()
    switch command {
    case .store(.transaction(let wanted)):
      transaction = wanted
      isDeletion = false
    case .store(.deleteRange(let deletion)):
      transaction.success = [.deleteRange(deletion)]
      isDeletion = true
    default: return nil
    }
    self.command = command
    success = try take(from: &transaction.success, store)
    failure = try take(from: &transaction.failure, store)
    if success.isEmpty && failure.isEmpty { return nil }
    self.command = .store(.transaction(transaction))
  }

  /// Replaces the large reads in a transaction branch with count-only ranges, and returns the deferred reads.
  private mutating func take(
    from steps: inout [TransactionOperation.Step], _ store: Store
  ) throws(StoreError) -> [Read] {
    let firstWrite = steps.firstIndex { !$0.isReadOnly } ?? steps.count
    let lastWrite = steps.lastIndex { !$0.isReadOnly } ?? -1
    var reads: [Read] = []
    var counted: [TransactionOperation.Step] = []
    for (index, step) in steps.enumerated() {
      switch step {
      case .range(let range) where index < firstWrite || index > lastWrite:
        if range.revision != .zero || store.keysRead(by: range) <= APIContext.shortRangeKeys {
          break
        }
        reads.append(Read(index: counted.count, range: range))
        counted.append(.range(.count(of: range.keys)))
        continue
      case .deleteRange(var deletion) where index == firstWrite:
        if store.keysRead(by: deletion) <= APIContext.shortRangeKeys { break }
        // Read the keys now: after the deletion, each would be a separate read from disk.
        let range = RangeOperation(deletion.keys)
        reads.append(Read(index: counted.count, range: range, prefetched: try store.range(range)))
        counted.append(.range(.count(of: deletion.keys)))
        deletion.returnsPrevious = false
        counted.append(.deleteRange(deletion))
        continue
      default: break
      }
      counted.append(step)
    }
    steps = counted
    return reads
  }

  /// Builds the client's result from the result of `command`. May block.
  func complete(
    _ result: CommandResult, from store: Store
  ) throws(StoreError) -> CommandResult {
    guard case .store(.transaction(var transaction)) = result else { return result }
    // Iterate backwards, because removing the count before a deletion shifts later indexes.
    for read in (transaction.succeeded ? success : failure).reversed() {
      guard case .range(let count) = transaction.steps[read.index] else { continue }
      if let prefetched = read.prefetched {
        transaction.steps.remove(at: read.index)
        guard case .deleteRange(var deletion) = transaction.steps[read.index] else { continue }
        // If nothing was written in between, the prefetched records are exact, even after a compaction.
        deletion.previous =
          prefetched.revision == count.revision
          ? prefetched.records
          : try store.records(
            in: read.range.keys, at: count.revision, knowing: prefetched.records)
        transaction.steps[read.index] = .deleteRange(deletion)
      } else {
        var range = read.range
        range.revision = count.revision
        var found = try store.range(range)
        found.revision = count.revision
        transaction.steps[read.index] = .range(found)
      }
    }
    if isDeletion, case .deleteRange(let deletion)? = transaction.steps.first {
      return .store(.deleteRange(deletion))
    }
    return .store(.transaction(transaction))
  }
}

extension RangeOperation {
  fileprivate static func count(of keys: KeyRange) -> RangeOperation {
    var range = RangeOperation(keys)
    range.countOnly = true
    return range
  }
}
