package import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
package import KeelsonMember

/// The time that a request has spent waiting, by cause.
///
/// `@unchecked Sendable`: like its request, used by one thread at a time.
package final class RequestTimes: @unchecked Sendable {
  /// The causes of waiting. Their names appear in the slow request log.
  package enum Part: Int, CaseIterable {
    case authentication
    /// Waiting for a thread, a lock or an index.
    case queue
    /// Writing this member's Raft log.
    case log
    /// Waiting for a quorum.
    case majority
    /// Applying the write to the store.
    case apply
    /// Waiting for admission webhooks.
    case webhooks
    /// Waiting for a conversion webhook.
    case conversion
    /// Waiting for the client to read the response.
    case client
  }

  private var nanoseconds = InlineArray<8, Int64>(repeating: 0)

  private static let clock = LinuxClock()

  package init() {}

  package static var now: MonotonicTime { clock.now() }

  package subscript(part: Part) -> Int64 { nanoseconds[part.rawValue] }

  package func add(_ part: Part, since start: MonotonicTime) {
    nanoseconds[part.rawValue] += (Self.now - start).saturatingNanoseconds
  }

  /// Adds the phases of a committed write.
  package func add(_ write: WriteTimings) {
    var last = write.arrived
    for (part, end) in [
      (Part.queue, write.taken), (.log, write.logged), (.majority, write.agreed),
      (.apply, write.applied),
    ] where end > last {
      nanoseconds[part.rawValue] += Int64(clamping: end - last)
      last = end
    }
  }
}
