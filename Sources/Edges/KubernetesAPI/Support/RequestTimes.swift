internal import Environment
internal import LinuxEnvironment
internal import Member

/// What a request has waited for until now. Used like the request, by one thread at a time.
final class RequestTimes: @unchecked Sendable {
  /// What the time went by with.
  enum Part: Int, CaseIterable {
    /// It was to be found out who asks.
    case authentication
    /// A thread was busy, or others had their turn.
    case queue
    /// This member wrote its log.
    case log
    /// Other members had not answered.
    case majority
    /// The change was made in the store.
    case apply
    /// Webhooks had not decided about a change.
    case webhooks
    /// A webhook had not converted objects.
    case conversion
    /// The client had not taken what was sent before.
    case client
  }

  private var nanoseconds = InlineArray<8, Int64>(repeating: 0)

  private static let clock = LinuxClock()

  static var now: MonotonicTime { clock.now() }

  subscript(part: Part) -> Int64 { nanoseconds[part.rawValue] }

  /// Adds the time since a moment.
  func add(_ part: Part, since start: MonotonicTime) {
    nanoseconds[part.rawValue] += (Self.now - start).saturatingNanoseconds
  }

  /// Adds what a write took.
  func add(_ write: WriteTimings) {
    var last = write.asked
    for (part, end) in [
      (Part.queue, write.taken), (.log, write.logged), (.majority, write.agreed),
      (.apply, write.applied),
    ] where end > last {
      nanoseconds[part.rawValue] += Int64(clamping: end - last)
      last = end
    }
  }
}
