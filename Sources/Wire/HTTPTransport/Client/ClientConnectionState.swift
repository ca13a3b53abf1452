internal import Primitives
internal import Synchronization

/// Why a call failed, and what is known of its effects.
public struct CallFailure: Error, Sendable, Hashable {
  /// The outcome.
  public var status: CallStatus
  /// Whether the server may have begun with the call; if not, it can be made again whatever it does.
  public var isSent: Bool

  /// Describes a failure.
  public init(status: CallStatus, isSent: Bool) {
    self.status = status
    self.isSent = isSent
  }
}

/// Whether a connection takes calls, for any thread.
final class ClientConnectionState: Sendable {
  private let flag = Atomic<Bool>(true)
  private let first = Mutex<String?>(nil)
  private let openStreams = Atomic<Int>(0)
  private let streamsMax = Atomic<Int>(Int(TransportLimits.concurrentStreams))

  var isOpen: Bool { flag.load(ordering: .acquiring) }

  /// Whether another stream leaves room for short calls: an eighth of what the server takes.
  var hasRoom: Bool {
    openStreams.load(ordering: .relaxed) < roomMax
  }

  /// One at least: a server that takes none for now would else be connected to without end.
  private var roomMax: Int {
    let most = streamsMax.load(ordering: .relaxed)
    return max(1, most - most / 8)
  }

  func limitStreams(to count: Int) {
    streamsMax.store(min(count, Int(TransportLimits.concurrentStreams)), ordering: .relaxed)
  }

  /// Counts a stream; false, and not counted, if there is no room for one that needs it.
  func beginStream(needsRoom: Bool) -> Bool {
    let count = openStreams.add(1, ordering: .relaxed).newValue
    if !needsRoom || count <= roomMax { return true }
    endStream()
    return false
  }

  func endStream() { openStreams.subtract(1, ordering: .relaxed) }

  /// Why it takes none.
  var reason: String { first.withLock { $0 } ?? "the connection is closed" }

  func close(because reason: String) {
    first.withLock { if $0 == nil { $0 = reason } }
    flag.store(false, ordering: .releasing)
  }
}

/// Lets another thread cancel a call that is made on the loop.
final class CallCancellation: @unchecked Sendable {
  private let connection: ClientConnection
  /// Both only on the loop.
  private var call: ClientCall?
  private var isCancelled = false

  init(connection: ClientConnection) { self.connection = connection }

  func set(_ call: ClientCall) {
    self.call = call
    if isCancelled { connection.handler.session.cancel(call, Self.status) }
  }

  /// Lets the call go, which holds this holder; returns whether the server may have begun with it.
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
