internal import Glibc
internal import Primitives
internal import Synchronization

/// A thread pool for slow reads, so that they block neither the event loops nor the apply path.
///
/// Reads that take seconds never occupy all threads, so watch catch-up and medium-sized lists always make progress.
/// Reads of many keys alternate with short reads, so a get does not wait behind a hundred lists or watch chunks.
final class ReaderPool: Sendable {
  /// The size class of a read. Each class has its own queue.
  enum Kind: Int, CaseIterable {
    case short
    /// A read of thousands of keys, or of one chunk of a stream.
    case bulk
    /// A read that may take seconds.
    case long
  }

  private struct State {
    private var queues = Kind.allCases.map { _ in WaitingWork() }
    /// Whether a read of many keys is dequeued before the next short read.
    var isBulkDue = false
    /// The number of running reads of the class that may take seconds.
    var runningLongReads = 0
    /// Idle threads that have not been woken yet. The list shares the lock with the queues. Otherwise a read could wake
    /// a thread that has just become busy, and wait for it while the other threads sleep.
    var idle: [FutexSignal] = []
    var isClosed = false

    subscript(kind: Kind) -> WaitingWork {
      get { queues[kind.rawValue] }
      _modify { yield &queues[kind.rawValue] }
    }
  }

  private let state = Mutex(State())
  /// One wake-up signal for each thread.
  private let readers: [FutexSignal]
  private let threads = Mutex<[MemberThread]>([])

  /// - Parameter count: the number of threads. At least two are started, because slow reads may never occupy all.
  init(threads count: Int) throws(MemberError) {
    readers = (0..<max(2, count)).map { _ in FutexSignal() }
    for reader in readers {
      let thread = try MemberThread("keelson-read") { [self] in run(reader) }
      threads.withLock { $0.append(thread) }
    }
  }

  /// Queues `body`. Returns false if the queue is full or the pool is closed.
  /// - Parameter isOwed: whether the read builds the response to an applied write. Such reads ignore the queue limit,
  ///   because the number of writes bounds them.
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

  /// Drains the queues, and joins the threads.
  func close() {
    state.withLock { $0.isClosed = true }
    for reader in readers { reader.signal() }
    for thread in threads.withLock({ $0 }) { thread.join() }
  }

  private func run(_ reader: FutexSignal) {
    while true {
      let (next, isFinished) = state.withLock { state in
        let next = take(from: &state)
        // A wake-up may be spurious, so this thread may still be in the list.
        state.idle.removeAll { $0 === reader }
        if next == nil { state.idle.append(reader) }
        return (next, state.isClosed && state[.long].count == 0)
      }
      if let next {
        next.body()
        if next.isLong { state.withLock { $0.runningLongReads -= 1 } }
      } else if isFinished {
        return
      } else {
        reader.wait(timeoutNanoseconds: nil)
      }
    }
  }

  /// Dequeues the next read to run.
  private func take(from state: inout State) -> (body: @Sendable () -> Void, isLong: Bool)? {
    // Give one thread to the queue of reads that may take seconds, which could otherwise starve.
    let isLongDue = state.runningLongReads == 0 && state[.long].count > 0
    let isBulk = state[.bulk].count > 0 && (state.isBulkDue || state[.short].count == 0)
    if !isLongDue, let body = state[isBulk ? .bulk : .short].popFirst() {
      state.isBulkDue = !isBulk
      return (body, false)
    }
    guard state.runningLongReads < readers.count - 1 || state.isClosed,
      let body = state[.long].popFirst()
    else { return nil }
    state.runningLongReads += 1
    return (body, true)
  }
}
