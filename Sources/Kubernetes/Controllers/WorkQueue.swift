internal import Primitives

/// Which objects a controller has to look at, each once, and when.
struct WorkQueue: Sendable {
  private var ready: [Bytes] = []
  /// How many of `ready` have been taken.
  private var taken = 0
  private var isReady: Set<Bytes> = []
  /// When objects are looked at though nothing has changed.
  private var times: [Bytes: Int64] = [:]
  /// The same in order, with times that no longer count.
  private var timers = TimerHeap()
  /// How often something was written for an object in vain.
  private var attempts: [Bytes: Int] = [:]

  /// The longest pause between two attempts.
  private static let pauseSecondsMax: Int64 = 256

  /// Whether there is something to look at now.
  var isEmpty: Bool { taken == ready.count }

  /// Whether there is nothing to look at, now or later.
  var isIdle: Bool { isEmpty && timers.first == nil }

  /// Has an object looked at as soon as possible.
  mutating func add(_ key: Bytes) {
    if isReady.insert(key).inserted { ready.append(key) }
  }

  /// Has an object looked at when its time comes, unless an earlier one is set.
  /// - Parameter seconds: since 1970.
  mutating func add(_ key: Bytes, at seconds: Int64) {
    if let time = times[key], time <= seconds { return }
    times[key] = seconds
    timers.insert(seconds, key)
    if timers.count > 2 * times.count + 64 {
      timers = TimerHeap()
      for (key, time) in times { timers.insert(time, key) }
    }
  }

  /// Takes out the next object.
  mutating func next(at now: Int64) -> Bytes? {
    while let timer = timers.first, timer.seconds <= now {
      timers.removeFirst()
      if times[timer.key] == timer.seconds { add(timer.key) }
    }
    guard taken < ready.count else { return nil }
    let key = ready[taken]
    taken += 1
    // What has been taken is forgotten in large pieces, so that each object is moved about once.
    if taken * 2 > ready.count {
      ready.removeFirst(taken)
      taken = 0
    }
    isReady.remove(key)
    times[key] = nil
    return key
  }

  /// When the next object's time comes; nil if none has one.
  var nextSeconds: Int64? {
    mutating get {
      while let timer = timers.first, times[timer.key] != timer.seconds { timers.removeFirst() }
      return timers.first?.seconds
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

/// Keys by their times, the earliest first: a binary heap.
private struct TimerHeap: Sendable {
  private var timers: [(seconds: Int64, key: Bytes)] = []

  var count: Int { timers.count }

  var first: (seconds: Int64, key: Bytes)? { timers.first }

  mutating func insert(_ seconds: Int64, _ key: Bytes) {
    var place = timers.count
    timers.append((seconds, key))
    while place > 0, isBefore(place, (place - 1) / 2) {
      timers.swapAt(place, (place - 1) / 2)
      place = (place - 1) / 2
    }
  }

  mutating func removeFirst() {
    timers.swapAt(0, timers.count - 1)
    timers.removeLast()
    var place = 0
    while true {
      var least = place
      for child in [2 * place + 1, 2 * place + 2]
      where child < timers.count && isBefore(child, least) { least = child }
      if least == place { return }
      timers.swapAt(place, least)
      place = least
    }
  }

  /// Keys decide between equal times, so that the order is the same everywhere.
  private func isBefore(_ left: Int, _ right: Int) -> Bool {
    timers[left].seconds == timers[right].seconds
      ? isOrdered(timers[left].key, before: timers[right].key)
      : timers[left].seconds < timers[right].seconds
  }
}
