internal import Admission
internal import MVCC
internal import Primitives
internal import Serialization
internal import Synchronization

/// The admission policies and webhooks of the store: they change seldom, and every write asks for them.
///
/// Whoever asks after one was acknowledged, by any member and through either door, finds it in force.
final class PolicyIndex: Sendable {
  private struct State {
    var policies = AdmissionPolicies()
    /// How many changes there had been when they were read; nil: they never were.
    var changes: Int64?
  }

  private let store: Store
  private let changes: ChangeCounter
  private let state: Mutex<State>
  /// One at a time reads what has changed.
  private let reading = Mutex<Void>(())

  init(_ store: Store) {
    self.store = store
    changes = store.countChanges(below: AdmissionPolicies.prefixes)
    var state = State()
    let count = changes.count
    // Most stores have none, and then there is nothing to read.
    let isEmpty = AdmissionPolicies.prefixes.allSatisfy { prefix in
      var range = RangeOperation(.prefix(prefix))
      range.countOnly = true
      return (try? store.range(range))?.count == 0
    }
    if isEmpty { state.changes = count }
    self.state = Mutex(state)
  }

  /// The policies; nil if they have to be read first. Cheap enough for an event loop.
  var current: AdmissionPolicies? {
    let count = changes.count
    return state.withLock { $0.changes == count ? $0.policies : nil }
  }

  /// Reads policies that have changed. It may take long, and wait for the engine.
  func refresh() throws(StoreError) -> AdmissionPolicies {
    try reading.withLock { (_) throws(StoreError) in
      if let current { return current }
      var new = state.withLock { $0 }
      // Before the records: what changes meanwhile is read again.
      new.changes = changes.count
      var records: [StoredRecord] = []
      for prefix in AdmissionPolicies.prefixes {
        records += try store.range(RangeOperation(.prefix(prefix))).records.map(StoredRecord.init)
      }
      new.policies = new.policies.updated(records)
      state.withLock { [new] in $0 = new }
      return new.policies
    }
  }
}
