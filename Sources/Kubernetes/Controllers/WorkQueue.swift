internal import DequeModule
internal import HeapModule
internal import Primitives

/// Which objects a controller has to look at, each once, and when.
struct WorkQueue: Sendable {
  private var ready = Deque<Bytes>()
  private var isReady: Set<Bytes> = []
  /// When objects are looked at though nothing has changed.
  private var times: [Bytes: Int64] = [:]
  /// The same in order, with times that no longer count.
  private var timers = Heap<Timer>()
  /// How often something was written for an object in vain.
  private var attempts: [Bytes: Int] = [:]

  /// The longest pause between two attempts.
  private static let pauseSecondsMax: Int64 = 256

  /// Whether there is something to look at now.
  var isEmpty: Bool { ready.isEmpty }

  /// Whether there is nothing to look at, now or later.
  var isIdle: Bool { isEmpty && timers.isEmpty }

  /// Has an object looked at as soon as possible.
  mutating func add(_ key: Bytes) {
    if isReady.insert(key).inserted { ready.append(key) }
  }

  /// Has an object looked at when its time comes, unless an earlier one is set.
  /// - Parameter seconds: since 1970.
  mutating func add(_ key: Bytes, at seconds: Int64) {
    if let time = times[key], time <= seconds { return }
    times[key] = seconds
    timers.insert(Timer(seconds: seconds, key: key))
    if timers.count > 2 * times.count + 64 {
      timers = Heap(times.map { Timer(seconds: $0.value, key: $0.key) })
    }
  }

  /// Takes out the next object.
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

  /// When the next object's time comes; nil if none has one.
  var nextSeconds: Int64? {
    mutating get {
      while let timer = timers.min, times[timer.key] != timer.seconds { timers.removeMin() }
      return timers.min?.seconds
    }
  }

  /// Says what became of an object that was taken out.
  /// - Parameter isWritten: whether something is to be written for it. As long as that is so, it is looked at again, after
  ///   longer and longer pauses, for the write may fail.
  /// - Parameter pause: after how many seconds it is looked at in any case; nil if nothing is said.
  mutating func finish(_ key: Bytes, isWritten: Bool, pause: Int64?, at now: Int64) {
    if let pause {
      add(key, at: now + pause)
    } else if isWritten {
      let attempt = attempts[key, default: 0]
      attempts[key] = attempt + 1
      add(key, at: now + min(1 << Int64(min(attempt, 16)), Self.pauseSecondsMax))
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
