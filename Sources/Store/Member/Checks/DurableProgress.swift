/// The part of a member's storage that has stopped making writes durable.
package enum StalledStorage: Sendable {
  case log, engine
}

/// Measures how long the log and the engine have been at the same write (ADR 56).
///
/// It adds up the intervals between samples instead of reading a clock, so that a pause of the
/// whole process is ignored.
struct DurableProgress {
  /// The positions of the storage at one moment. One that is nil waits for nothing.
  struct Sample {
    /// The first entry that waits for the log's disk.
    var unsyncedIndex: UInt64?
    /// The steps of the engine thread, and the file operations within its long ones.
    var engineSteps: UInt64
    /// The writes that the `DiskProbe`s have in flight.
    var logProbe: UInt64?
    var dataProbe: UInt64?
  }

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
  private var logProbe = Wait()
  private var dataProbe = Wait()
  /// Five election timeouts of at least a second, which finds a stall before writes time out.
  private let stallMilliseconds: Int

  init(electionTimeoutMilliseconds: Int) {
    stallMilliseconds = 5 * max(1_000, electionTimeoutMilliseconds)
  }

  var stalled: StalledStorage? {
    if max(log.milliseconds, logProbe.milliseconds) >= stallMilliseconds { return .log }
    return max(engine.milliseconds, dataProbe.milliseconds) >= stallMilliseconds ? .engine : nil
  }

  mutating func note(_ sample: Sample, afterMilliseconds interval: Int) {
    log.note(sample.unsyncedIndex, afterMilliseconds: interval)
    engine.note(sample.engineSteps, afterMilliseconds: interval)
    logProbe.note(sample.logProbe, afterMilliseconds: interval)
    dataProbe.note(sample.dataProbe, afterMilliseconds: interval)
  }
}
