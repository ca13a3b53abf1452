internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import NIOCore
internal import NIOPosix
internal import Synchronization

/// Receives snapshots from peers, one at a time, on its own thread.
///
/// If the connection breaks, the transfer is kept for a while, so that the sender can resume it.
final class SnapshotReceiver: Sendable {
  private struct Transfer {
    let number: UInt64
    let from: MemberID
    let sink: any RaftSnapshotSink
    var expected: UInt32 = 0
    var isComplete = false
    /// The stream that currently feeds this transfer.
    var stream: UInt64
  }

  private let peerHandler: any PeerHandler
  private let counters: PeerCounterTable
  let pool: NIOThreadPool
  /// The transfer in progress. Only the pool's single thread uses it, so the lock is uncontended.
  private let current = Mutex<Transfer?>(nil)

  init(peerHandler: any PeerHandler, counters: PeerCounterTable, pool: NIOThreadPool) {
    self.peerHandler = peerHandler
    self.counters = counters
    self.pool = pool
  }

  /// Handles one request of a stream. Runs on the pool's thread, and may block.
  func handle(_ request: SnapshotRequest, from member: MemberID, stream: UInt64) -> SnapshotResponse
  {
    let counters = counters.counters(of: member)
    do throws(PeerRefusal) {
      switch request {
      case .begin(let number, let metadata):
        return try begin(number, metadata, from: member, stream: stream)
      case .chunk(let chunk):
        let response = try take(chunk, stream: stream)
        if response == .complete { counters.snapshotsReceived.add() }
        return response
      case .abandon:
        abandon { $0.stream == stream }
        return .refused(PeerRefusal(.failed, "the sender gave up"))
      }
    } catch {
      counters.snapshotsRefused.add()
      abandon { $0.stream == stream }
      return .refused(error)
    }
  }

  private func begin(
    _ number: UInt64, _ metadata: SnapshotMetadata, from member: MemberID, stream: UInt64
  ) throws(PeerRefusal) -> SnapshotResponse {
    if var known = current.withLock({ $0 }), known.number == number, known.from == member {
      known.stream = stream
      let (isComplete, expected) = (known.isComplete, known.expected)
      let taken = known
      current.withLock { $0 = taken }
      return isComplete ? .complete : .expects(expected)
    }
    abandon { _ in true }
    let sink = try peerHandler.receiveSnapshot(from: member, metadata: metadata)
    current.withLock {
      $0 = Transfer(number: number, from: member, sink: sink, stream: stream)
    }
    return .expects(0)
  }

  private func take(_ chunk: RaftSnapshotChunk, stream: UInt64) throws(PeerRefusal)
    -> SnapshotResponse
  {
    guard let transfer = current.withLock({ $0 }), transfer.stream == stream, !transfer.isComplete
    else { throw PeerRefusal(.unavailable, "another snapshot has replaced this one") }
    guard chunk.number == transfer.expected else {
      throw PeerRefusal(
        .malformed, "chunk \(chunk.number) came where \(transfer.expected) was expected")
    }
    guard chunk.isIntact else {
      throw PeerRefusal(.malformed, "chunk \(chunk.number) was corrupted in transit")
    }
    try transfer.sink.append(chunk)
    if chunk.isLast { try transfer.sink.finish() }
    current.withLock {
      $0?.expected = chunk.number + 1
      $0?.isComplete = chunk.isLast
    }
    return chunk.isLast ? .complete : .expects(chunk.number + 1)
  }

  /// Abandons the current transfer if it matches the predicate.
  func abandon(_ matches: (_ stream: (stream: UInt64, isComplete: Bool)) -> Bool) {
    let dropped = current.withLock { current -> Transfer? in
      guard let transfer = current, matches((transfer.stream, transfer.isComplete)) else {
        return nil
      }
      current = nil
      return transfer
    }
    if let dropped, !dropped.isComplete { dropped.sink.abandon() }
  }
}

/// One inbound snapshot stream. `@unchecked Sendable`: the mutable state is confined to the call's event loop.
final class SnapshotStream: @unchecked Sendable {
  private let call: ServerCall
  private let from: MemberID
  private let receiver: SnapshotReceiver
  private let counters: PeerCounters
  private let number = UInt64.random(in: 0...UInt64.max)
  private var waiting = 0

  init(
    _ call: ServerCall, from: MemberID, receiver: SnapshotReceiver, counters: PeerCounters
  ) {
    self.call = call
    self.from = from
    self.receiver = receiver
    self.counters = counters
  }

  func begin() {
    // A chunk holds at least one value, whose maximum size depends on the leader's flags.
    call.setMessageLimit(bytes: PeerDirectory.messageBytesMax)
    call.onMessage = { self.take($0) }
    call.onHalfClose = { self.call.finish() }
    call.onCancel = { _ in self.lose() }
  }

  private func take(_ message: Bytes) {
    call.assertInEventLoop()
    counters.receivedBytes.add(message.count)
    guard let request = try? SnapshotRequest.decode(message) else {
      counters.receiveFailures.add()
      call.finish(CallStatus(.invalidArgument, "a snapshot chunk cannot be decoded"))
      return lose()
    }
    waiting += 1
    guard waiting <= PeerLimits.stateChunksInFlight + 1 else {
      call.finish(CallStatus(.resourceExhausted, "too many snapshot chunks in flight"))
      return lose()
    }
    receiver.pool.submit { state in
      guard case .active = state else { return }
      let response = self.receiver.handle(request, from: self.from, stream: self.number)
      self.call.execute {
        self.waiting -= 1
        self.call.send(response.encoded())
      }
    }
  }

  /// Abandons the transfer of a broken stream, unless the sender resumes it in time.
  private func lose() {
    let (receiver, number) = (receiver, number)
    let patience = TimeAmount.milliseconds(2 * PeerTimes.snapshotResumeTimeout.milliseconds)
    _ = call.eventLoop?.scheduleTask(in: patience) {
      receiver.pool.submit { _ in receiver.abandon { $0.stream == number && !$0.isComplete } }
    }
  }
}
