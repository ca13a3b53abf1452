internal import Glibc
internal import Primitives
internal import Synchronization

/// Threads for reads that take long, so that neither the edge's event loops nor the apply path wait
/// for them.
///
/// Reads that may take seconds never have all of the threads: history for watches, and lists of some thousand keys, find
/// one however many clients want everything. Bulk reads take turns with the short ones, so a get does not wait for a hundred
/// lists, or for a piece of each of a hundred watches.
final class ReaderPool: Sendable {
  /// What a read is; each kind waits in a queue of its own.
  enum Kind: Int, CaseIterable {
    case short
    /// Thousands of keys, or one of many pieces of a stream.
    case bulk
    /// It may take seconds.
    case long
  }

  private struct State {
    private var queues = Kind.allCases.map { _ in WaitingWork() }
    /// Whether a bulk read goes before the next short read.
    var isBulkDue = false
    /// Long reads under way.
    var longAtWork = 0
    /// The threads that found nothing to do, and that nobody has woken since. They share the lock with the queues, or a read
    /// could wake a thread that has just taken another, and wait behind that one while the rest sleep.
    var idle: [FutexSignal] = []
    var isClosed = false

    subscript(kind: Kind) -> WaitingWork {
      get { queues[kind.rawValue] }
      _modify { yield &queues[kind.rawValue] }
    }
  }

  private let state = Mutex(State())
  /// What wakes each thread.
  private let readers: [FutexSignal]
  private let threads = Mutex<[MemberThread]>([])

  /// - Parameter count: how many threads; two at least, or long reads would never run.
  init(threads count: Int) throws(MemberError) {
    readers = (0..<max(2, count)).map { _ in FutexSignal() }
    for reader in readers {
      let thread = try MemberThread("keelson-read") { [self] in run(reader) }
      threads.withLock { $0.append(thread) }
    }
  }

  /// Has a body run; false if too many wait already or the pool is closed.
  /// - Parameter isOwed: whether it tells what a write did that is done. Those are as few as writes, and are not refused
  ///   because others wait.
  func run(
    _ body: @escaping @Sendable () -> Void, as kind: Kind = .short, isOwed: Bool = false
  ) -> Bool {
    let (isTaken, idle) = state.withLock { state -> (Bool, FutexSignal?) in
      if state.isClosed || !isOwed && state[kind].count >= MemberLimits.waitingReads {
        return (false, nil)
      }
      state[kind].append(body)
      return (true, state.idle.popLast())
    }
    idle?.signal()
    return isTaken
  }

  /// Runs what waits, and ends the threads.
  func close() {
    state.withLock { $0.isClosed = true }
    for reader in readers { reader.signal() }
    for thread in threads.withLock({ $0 }) { thread.join() }
  }

  private func run(_ reader: FutexSignal) {
    while true {
      let (next, isOver) = state.withLock { state in
        let next = take(from: &state)
        // A wait may end without a signal.
        state.idle.removeAll { $0 === reader }
        if next == nil { state.idle.append(reader) }
        return (next, state.isClosed && state[.long].count == 0)
      }
      if let next {
        next.body()
        if next.isLong { state.withLock { $0.longAtWork -= 1 } }
      } else if isOver {
        return
      } else {
        reader.wait(timeoutNanoseconds: nil)
      }
    }
  }

  /// The next read: who ended a long one looks for the next of them.
  private func take(from state: inout State) -> (body: @Sendable () -> Void, isLong: Bool)? {
    // One thread is for long reads if there are any: there may always be some of the others.
    let isLongDue = state.longAtWork == 0 && state[.long].count > 0
    let isBulk = state[.bulk].count > 0 && (state.isBulkDue || state[.short].count == 0)
    if !isLongDue, let body = state[isBulk ? .bulk : .short].popFirst() {
      state.isBulkDue = !isBulk
      return (body, false)
    }
    guard state.longAtWork < readers.count - 1 || state.isClosed,
      let body = state[.long].popFirst()
    else { return nil }
    state.longAtWork += 1
    return (body, true)
  }
}
