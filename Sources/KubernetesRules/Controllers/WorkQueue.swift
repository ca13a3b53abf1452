internal import DequeModule
internal import HeapModule
internal import KeelsonPrimitives

/// A deduplicating queue of keys to reconcile, with delays and exponential backoff.
struct WorkQueue: Sendable {
  private var ready = Deque<Bytes>()
  private var isReady: Set<Bytes> = []
  /// The due time of each delayed key, in seconds since 1970.
  private var times: [Bytes: Int64] = [:]
  /// The due times in order, including stale entries that `times` no longer has.
  private var timers = Heap<Timer>()
  /// The number of consecutive reconciliations of each key that produced a write.
  private var attempts: [Bytes: Int] = [:]

  private static let backoff = Backoff(from: .seconds(1), to: .seconds(256))

  /// Whether no key is ready now.
  var isEmpty: Bool { ready.isEmpty }

  /// Whether no key is ready or delayed.
  var isIdle: Bool { isEmpty && timers.isEmpty }

  mutating func add(_ key: Bytes) {
    if isReady.insert(key).inserted { ready.append(key) }
  }

  /// Schedules a key for `seconds` since 1970, unless it is due earlier.
  mutating func add(_ key: Bytes, at seconds: Int64) {
    if let time = times[key], time <= seconds { return }
    times[key] = seconds
    timers.insert(Timer(seconds: seconds, key: key))
    if timers.count > 2 * times.count + 64 {
      timers = Heap(times.map { Timer(seconds: $0.value, key: $0.key) })
    }
  }

  mutating func next(at now: Int64) -> Bytes? {
    while let timer = timers.min, timer.seconds <= now {
      timers.removeMin()
      if times[timer.key] == timer.seconds { add(timer.key) }
    }
    guard let key = ready.popFirst() else { return nil }
    isReady.remove(key)
    times[key] = nil
    return key
  }

  /// The earliest due time, if any.
  var nextSeconds: Int64? {
    mutating get {
      while let timer = timers.min, times[timer.key] != timer.seconds { timers.removeMin() }
      return timers.min?.seconds
    }
  }

  /// Finishes a dequeued key. It is requeued after `pause` seconds if given, or else with backoff if it produced a
  /// write, because the write may fail.
  mutating func finish(_ key: Bytes, isWritten: Bool, pause: Int64?, at now: Int64) {
    if let pause {
      add(key, at: now + pause)
    } else if isWritten {
      let attempt = attempts[key, default: 0]
      attempts[key] = attempt + 1
      add(key, at: now + Self.backoff.delay(attempt).components.seconds)
    } else {
      attempts[key] = nil
    }
  }
}

private struct Timer: Comparable {
  var seconds: Int64
  var key: Bytes

  /// Keys break ties, so that the order is deterministic.
  static func < (left: Self, right: Self) -> Bool {
    left.seconds == right.seconds
      ? isOrdered(left.key, before: right.key) : left.seconds < right.seconds
  }
}
