internal import KeelsonHTTPTransport
internal import Synchronization

/// Identifies the event loop of a call. Equal values mean the same thread.
public struct CallLoop: Hashable, Sendable {
  let mailbox: EventLoopMailbox

  fileprivate init(_ mailbox: EventLoopMailbox) { self.mailbox = mailbox }

  /// Whether the caller is on the event loop.
  public var isCurrent: Bool { mailbox.isCurrent }

  /// Runs `body` on the event loop. Thread-safe, and valid even after the calls have finished.
  public func execute(_ body: @escaping @Sendable () -> Void) { mailbox.execute(body) }

  /// Yields the event loop: runs `body` after the loop has polled its sockets and run the work queued earlier. Event
  /// loop only.
  public func executeInNextSlice(_ body: @escaping @Sendable () -> Void) {
    mailbox.writeScheduler.wait(body)
  }

  /// Returns whether long-running work should yield and continue through `executeInNextSlice`. Event loop only.
  /// - Parameter steps: the work done in this time slice, in units of about one microsecond.
  public func isTimeSliceExpired(after steps: Int) -> Bool {
    mailbox.isTimeSliceExpired(after: steps)
  }

  public static func == (left: CallLoop, right: CallLoop) -> Bool { left.mailbox === right.mailbox }

  public func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(mailbox)) }
}

extension ServerCall {
  public var loop: CallLoop { CallLoop(context.mailbox) }
}

extension HTTPResponder {
  public var loop: CallLoop { CallLoop(mailbox) }
}

/// One value for each event loop, shared by the calls on that loop.
public final class PerLoop<Value: Sendable>: Sendable {
  private let values = Mutex<[CallLoop: Value]>([:])
  private let make: @Sendable (CallLoop) -> Value

  /// Creates a container that calls `make` for each event loop on first use.
  public init(_ make: @escaping @Sendable (CallLoop) -> Value) { self.make = make }

  public subscript(loop: CallLoop) -> Value {
    values.withLock { values in
      if let known = values[loop] { return known }
      let new = make(loop)
      values[loop] = new
      return new
    }
  }
}
