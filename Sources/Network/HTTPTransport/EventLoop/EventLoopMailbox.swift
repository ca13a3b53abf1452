package import NIOCore
internal import Synchronization

/// A queue of closures from other threads to one event loop. Closures are batched into one wake-up, and each connection
/// that they write to is flushed once.
///
/// The number of open calls bounds the queue, as long as each has at most one `execute` outstanding.
///
/// `@unchecked Sendable`: a mutex guards `incoming`. All other state is confined to the event loop.
public final class EventLoopMailbox: @unchecked Sendable {
  /// The loop; nil when a session is driven without a socket and `drain` is called by hand.
  package let eventLoop: (any EventLoop)?
  private let incoming = Mutex<[Work]>([])
  /// The buffer of the running batch, reused between batches.
  private var running: [Work] = []
  /// The connections that need a flush.
  private var touched: [any Flushable] = []
  private var isDraining = false
  private lazy var slicer = TimeSlicer(eventLoop)
  package private(set) lazy var writeScheduler = WriteScheduler(slicer)
  package private(set) lazy var closeScheduler = CloseScheduler(slicer)
  package let chunks = ChunkFraming()
  /// The output buffer that this loop's HTTP/2 sessions take turns to use.
  var spareOutput = ByteBuffer()
  package private(set) lazy var timers = ConnectionTimers(eventLoop)
  /// The largest queue capacity that is retained between batches.
  private static let maxRetainedCapacity = 4_096
  private var isDrainScheduled = false

  /// Wrapping the closure in a struct avoids the heap-allocated reabstraction thunk of a generic collection.
  private struct Work: Sendable {
    let run: @Sendable () -> Void
  }

  package init(eventLoop: (any EventLoop)?) { self.eventLoop = eventLoop }

  // The connection that was read last, and the number of its consecutive non-overlapping calls.
  private var reader: ObjectIdentifier?
  private var loneCalls = 0
  /// The number of consecutive non-overlapping calls from one connection after which `isCalm` is true.
  private static let calmCalls = 32

  /// Whether all recent calls came from one connection, one at a time.
  package var isCalm: Bool { loneCalls >= Self.calmCalls }

  /// Records which connection was read last, to detect that the event loop serves only one client.
  package func noteRead(_ connection: AnyObject) {
    let name = ObjectIdentifier(connection)
    if reader == name { return }
    reader = name
    loneCalls = 0
  }

  /// Records the start of a call, and whether it is the only one on its connection.
  package func noteCall(isAlone: Bool) { loneCalls = isAlone ? loneCalls + 1 : 0 }

  /// Whether the caller is on the event loop.
  package var isCurrent: Bool { eventLoop?.inEventLoop ?? true }

  /// Traps in debug builds unless the caller is on the event loop.
  package func assertInEventLoop() { assert(isCurrent, "used outside its event loop") }

  /// Runs `body` on the event loop. Thread-safe.
  package func execute(_ body: @escaping @Sendable () -> Void) {
    let wasEmpty = incoming.withLock { queue in
      queue.append(Work(run: body))
      return queue.count == 1
    }
    if wasEmpty { eventLoop?.execute { self.drain() } }
  }

  /// Schedules a flush of the connection before the loop sleeps. Event loop only.
  func touch(_ connection: any Flushable) {
    assertInEventLoop()
    touched.append(connection)
    if isDraining || isDrainScheduled { return }
    isDrainScheduled = true
    eventLoop?.execute {
      self.isDrainScheduled = false
      self.drain()
    }
  }

  /// The work that may run before yielding the event loop, in steps of about a microsecond.
  private static let stepsPerSlice = 1_024
  /// The estimated cost of flushing a connection, in steps of about a microsecond.
  private static let stepsPerFlush = 8

  /// Returns whether `steps` and the pending flushes use up the time slice. Event loop only.
  package func isTimeSliceExpired(after steps: Int) -> Bool {
    steps + touched.count * Self.stepsPerFlush >= Self.stepsPerSlice && eventLoop != nil
  }

  // MARK: Response buffer

  /// The buffer of the last response, for reuse.
  private var spareResponseBuffer = ByteBuffer()
  /// The maximum size of a response buffer that is reused.
  private static let maxSpareBufferBytes = 65_536

  /// Returns an empty buffer of at least this capacity. Event loop only.
  package func responseBuffer(_ capacity: Int) -> ByteBuffer {
    var buffer = ByteBuffer()
    swap(&buffer, &spareResponseBuffer)
    buffer.clear(minimumCapacity: capacity)
    return buffer
  }

  /// Saves a written response's buffer for reuse. If it is still referenced, copy-on-write gives the next response new
  /// storage.
  package func keep(_ buffer: ByteBuffer) {
    if buffer.storageCapacity <= Self.maxSpareBufferBytes { spareResponseBuffer = buffer }
  }

  /// Runs all queued closures, and then flushes the connections that they wrote to.
  package func drain() {
    assertInEventLoop()
    if isDraining { return }
    isDraining = true
    var works = running
    running = []
    incoming.withLock { swap(&$0, &works) }
    for work in works { work.run() }
    works.removeAll(keepingCapacity: works.capacity <= Self.maxRetainedCapacity)
    running = works
    var connections = touched
    touched.removeAll(keepingCapacity: true)
    while !connections.isEmpty {
      for connection in connections { connection.flush() }
      connections = touched
      touched.removeAll(keepingCapacity: true)
    }
    isDraining = false
  }
}

/// A connection with buffered output.
package protocol Flushable: AnyObject {
  func flush()
}
