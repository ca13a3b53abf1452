internal import KeelsonPrimitives
internal import Synchronization

/// The status of a failed call, and whether it may have had an effect.
public struct CallFailure: Error, Sendable, Hashable {
  public var status: CallStatus
  /// Whether the server may have processed the call. If false, even a non-idempotent call can be retried.
  public var isSent: Bool

  public init(status: CallStatus, isSent: Bool) {
    self.status = status
    self.isSent = isSent
  }
}

/// Whether a connection accepts new calls and streams. Thread-safe.
final class ClientConnectionState: Sendable {
  private let flag = Atomic<Bool>(true)
  private let first = Mutex<String?>(nil)
  private let openStreams = Atomic<Int>(0)
  private let streamsMax = Atomic<Int>(Int(TransportLimits.concurrentStreams))

  var isOpen: Bool { flag.load(ordering: .acquiring) }

  /// Whether another stream would still leave an eighth of the server's stream limit for short calls.
  var hasRoom: Bool {
    openStreams.load(ordering: .relaxed) < roomMax
  }

  /// The maximum number of long-lived streams. It is at least 1, or a server limit of 0 would cause endless reconnects.
  private var roomMax: Int {
    let most = streamsMax.load(ordering: .relaxed)
    return max(1, most - most / 8)
  }

  func limitStreams(to count: Int) {
    streamsMax.store(min(count, Int(TransportLimits.concurrentStreams)), ordering: .relaxed)
  }

  /// Counts a new stream. With `needsRoom`, returns false instead if the connection is full.
  func beginStream(needsRoom: Bool) -> Bool {
    let count = openStreams.add(1, ordering: .relaxed).newValue
    if !needsRoom || count <= roomMax { return true }
    endStream()
    return false
  }

  func endStream() { openStreams.subtract(1, ordering: .relaxed) }

  /// Why the connection accepts no more calls.
  var reason: String { first.withLock { $0 } ?? "the connection is closed" }

  func close(because reason: String) {
    first.withLock { if $0 == nil { $0 = reason } }
    flag.store(false, ordering: .releasing)
  }
}

/// Lets any thread cancel a call that runs on the event loop.
final class CallCancellation: @unchecked Sendable {
  private let connection: ClientConnection
  /// Both properties are confined to the event loop, which is why the class is `@unchecked Sendable`.
  private var call: ClientCall?
  private var isCancelled = false

  init(connection: ClientConnection) { self.connection = connection }

  func set(_ call: ClientCall) {
    connection.mailbox.assertInEventLoop()
    self.call = call
    if isCancelled { connection.handler.session.cancel(call, Self.status) }
  }

  /// Releases the call, which retains this object. Returns whether the server may have processed it.
  func release() -> Bool {
    defer { call = nil }
    return call?.isSent ?? false
  }

  func cancel() {
    connection.onLoop {
      self.isCancelled = true
      if let call = self.call { self.connection.handler.session.cancel(call, Self.status) }
    }
  }

  private static let status = CallStatus(.cancelled, "context canceled")
}
