import Foundation
import KeelsonEtcdProtocol
import Synchronization

/// The clients' view of a store that is killed repeatedly: acknowledged writes, and watch events.
final class Ledger: Sendable {
  /// A write of one key; no two writes share a value.
  struct Write: Hashable, Sendable {
    var key: String
    /// Nil if it deleted the key.
    var value: String?
  }

  /// The fields of an event that must be the same for all watchers.
  struct Event: Hashable, Sendable {
    var revision: Int64
    var write: Write

    init(_ event: Mvccpb_Event) {
      revision = event.kv.modRevision
      write = Write(
        key: String(decoding: event.kv.key, as: UTF8.self),
        value: event.type == .put ? String(decoding: event.kv.value, as: UTF8.self) : nil)
    }
  }

  private struct State {
    var acknowledged: [Int64: [Write]] = [:]
    var repeatedRevisions: [Int64] = []
    var attempts = 0
  }

  private let state = Mutex(State())

  /// Returns a number for a unique value.
  func nextAttempt() -> Int {
    state.withLock { state in
      state.attempts += 1
      return state.attempts
    }
  }

  /// Records that these writes were acknowledged, at their own revision.
  func acknowledge(_ writes: [Write], at revision: Int64) {
    state.withLock { state in
      if state.acknowledged.updateValue(writes, forKey: revision) != nil {
        state.repeatedRevisions.append(revision)
      }
    }
  }

  /// All acknowledged writes by their revision.
  var acknowledged: [Int64: [Write]] { state.withLock { $0.acknowledged } }
  /// How many revisions were acknowledged.
  var count: Int { state.withLock { $0.acknowledged.count } }

  /// Revisions that were acknowledged to two different writes.
  var repeatedRevisions: [Int64] { state.withLock { $0.repeatedRevisions } }
}
