public import KeelsonEngine
internal import KeelsonPrimitives
internal import Synchronization

/// Installing a snapshot: replacing the whole state with a later state of the same store.
extension Store {
  /// Replaces the state with the contents of another engine, after a lagging member has received a snapshot.
  ///
  /// Reads see either the old or the new state, never a mixture; a large read in progress may fail with `compacted`.
  /// Watches catch up from the new engine's history. Holders of the old engine may keep reading it. Call this on the
  /// writer thread, between batches. Cost: the same as opening a store; reads continue meanwhile.
  /// - Throws: `corrupt` or `engineFailed`, leaving the store unchanged.
  public func replace(with engine: any Engine) throws(StoreError) {
    var loader = StoreLoader(configuration)
    // Load all values if they fit and would stay. The old state still serves reads, so there is no hurry.
    let wantedBytes = min(
      Int64(configuration.memoryBytes / 2), configuration.smallStoreBytes ?? .max)
    let hasRoom = engine.sizeOnDisk <= wantedBytes
    try loader.load(
      engine, configuration.snapshotLoop,
      leavingValuesFrom: hasRoom ? .max : configuration.minEvictedValueBytes,
      chunksAtOnce: configuration.chunksAtOnce)
    let revision = loader.revision
    let new = LoadedState(loader.finish())
    // Hold the engine write lock, so that one state's batches cannot reach the other state's engine.
    engineWriteLock.withLock { _ in
      state.withLock { state in
        new.exchange(of: &state)
        currentEngine.withLock { $0 = engine }
        mayLackValues.store(state.newest.withoutValue > 0, ordering: .relaxed)
        recent.restart(after: revision)
      }
    }
    published.store(revision.rawValue, ordering: .releasing)
    complete.store(revision.rawValue, ordering: .releasing)
  }
}

/// A box that holds the new state until the swap, and the old state afterwards.
///
/// `@unchecked`: only the loading thread references it.
private final class LoadedState: @unchecked Sendable {
  private var state: StoreState

  init(_ state: consuming StoreState) { self.state = state }

  func exchange(of other: inout StoreState) {
    state.continue(after: other)
    swap(&state, &other)
  }
}

extension StoreState {
  /// Carries over the statistics and change counters of the previous state.
  fileprivate mutating func `continue`(after last: borrowing StoreState) {
    invariant(
      appliedIndex >= last.appliedIndex && revision >= last.revision,
      "a state as of \(appliedIndex), \(revision) takes the place of one as of "
        + "\(last.appliedIndex), \(last.revision)")
    puts = last.puts
    deletes = last.deletes
    transactions = last.transactions
    compactedVersions = last.compactedVersions
    period = last.period
    counters = last.counters
    for counter in counters { counter.add() }
  }
}
