internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import Synchronization

/// Counts the bytes of keys and values that were put through any member since this one started.
///
/// It counts off the write path, from the store's buffer of recent changes.
final class PutByteCounter: Sendable {
  private struct State {
    var counted: Revision
    var bytes: Int64 = 0
  }

  private let state: Mutex<State>
  /// The number of events read per lock acquisition, so that the writer waits for microseconds at most.
  private static let eventBatchSize = 256

  /// Creates a counter of the puts after `revision`.
  init(after revision: Revision) { state = Mutex(State(counted: revision)) }

  /// Adds the puts since the last call, and returns the total. Cost: linear in the new changes.
  @discardableResult
  func count(in store: Store) -> Int64 {
    state.withLock { state in
      let present = store.completeRevision
      while state.counted < present {
        let slice = store.recentEvents(
          from: state.counted.next, through: present, maxEvents: Self.eventBatchSize)
        // Skip changes that arrived in a snapshot: they were never in the buffer of recent changes.
        guard let slice else {
          state.counted = present
          break
        }
        for event in slice.events where !event.record.isTombstone {
          state.bytes +=
            Int64(event.record.valueCount) + Int64(unsafe event.record.withKey { $0.count })
        }
        state.counted = slice.through
      }
      return state.bytes
    }
  }
}
