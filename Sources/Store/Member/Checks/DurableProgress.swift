/// The part of a member's storage that has stopped making writes durable.
package enum StalledStorage: Sendable {
  case log, engine
}

/// Measures how long the log and the engine have been at the same write (ADR 56).
///
/// It adds up the intervals between samples instead of reading a clock, so that a pause of the whole
/// process is ignored.
struct DurableProgress {
  /// How long a position has not changed.
  private struct Wait {
    var position: UInt64?
    var milliseconds = 0

    mutating func note(_ new: UInt64?, afterMilliseconds interval: Int) {
      milliseconds = new != nil && new == position ? milliseconds + interval : 0
      position = new
    }
  }

  private var log = Wait()
  private var engine = Wait()
  /// Five election timeouts of at least a second, so that a stall is found before writes time out.
  private let stallMilliseconds: Int

  init(electionTimeoutMilliseconds: Int) {
    stallMilliseconds = 5 * max(1_000, electionTimeoutMilliseconds)
  }

  var stalled: StalledStorage? {
    if log.milliseconds >= stallMilliseconds { return .log }
    return engine.milliseconds >= stallMilliseconds ? .engine : nil
  }

  /// - Parameter unsyncedIndex: the first entry that waits for the log's disk, if any.
  /// - Parameter engineSteps: the number of steps that the engine thread has completed.
  mutating func sample(unsyncedIndex: UInt64?, engineSteps: UInt64, afterMilliseconds interval: Int)
  {
    log.note(unsyncedIndex, afterMilliseconds: interval)
    engine.note(engineSteps, afterMilliseconds: interval)
  }
}
