internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import NIOCore
internal import NIOPosix

/// Streams one snapshot to one peer over a dedicated connection, and resumes on a new one if it breaks.
///
/// Up to `PeerLimits.stateChunksInFlight` unacknowledged chunks stay in memory. After a reconnect the receiver reports
/// the next chunk that it expects, so nothing is lost or sent twice.
struct SnapshotSender: Sendable {
  let member: MemberID
  let metadata: SnapshotMetadata
  let next: @Sendable () throws -> RaftSnapshotChunk?
  let dialer: PeerDialer
  let pool: NIOThreadPool
  let limiter: ByteRateLimiter
  let counters: PeerCounters
  let urls: @Sendable () -> [PeerURL]

  private enum Failure: Error {
    /// A permanent error, which is not retried.
    case final(String)
  }

  /// The chunks that have been read but not yet acknowledged.
  private struct Window {
    var chunks: [RaftSnapshotChunk] = []
    var isRead = false
    var nextNumber: UInt32 = 0

    /// Drops the acknowledged chunks. Returns false if the receiver expects one that was already dropped.
    mutating func confirm(_ expected: UInt32) -> Bool {
      chunks.removeAll { $0.number < expected }
      return (chunks.first?.number ?? nextNumber) == expected
    }
  }

  /// Sends the snapshot.
  /// - Returns: its last index once the receiver has stored it durably, or nil on failure.
  func run() async -> LogIndex? {
    let transfer = UInt64.random(in: 1...UInt64.max)
    var window = Window()
    var backOff = PeerTimes.backoff
    var lastProgress = ContinuousClock.Instant.now
    var attempts = 0
    while !Task.isCancelled {
      let before = window.chunks.first?.number ?? window.nextNumber
      let reason: String
      do {
        let urls = urls()
        guard !urls.isEmpty else { throw Failure.final("the member has no peer URLs") }
        attempts += 1
        try await attempt(urls[attempts % urls.count], transfer, &window)
        note(.information, "a snapshot was sent to another member", [])
        return metadata.last.index
      } catch Failure.final(let text) {
        return fail(text)
      } catch PeerDialer.Failure.refused(let refusal) {
        return fail(refusal.message)
      } catch {
        reason = "\(error)"
      }
      let now = ContinuousClock.Instant.now
      if (window.chunks.first?.number ?? window.nextNumber) != before {
        lastProgress = now
        backOff.reset()
      }
      if now - lastProgress > PeerTimes.snapshotResumeTimeout { return fail(reason) }
      try? await Task.sleep(for: backOff.next())
    }
    return nil
  }

  private func attempt(
    _ url: PeerURL, _ transfer: UInt64, _ window: inout Window
  ) async throws {
    let (connection, welcome) = try await dialer.connect(to: member, at: url, keepsAlive: true)
    do {
      let stream = try await connection.openStream(
        PeerPath.state, headers: dialer.headers(to: member, welcome))
      try await stream.send(SnapshotRequest.begin(transfer: transfer, metadata: metadata).encoded())
      if try await take(stream, &window) {
        for chunk in window.chunks { try await send(chunk, stream) }
        var isComplete = false
        while !isComplete {
          try await fill(&window, stream)
          isComplete = try await !take(stream, &window)
        }
      }
      stream.halfClose()
    } catch {
      await connection.close()
      throw error
    }
    await connection.close()
  }

  /// Reads and sends chunks while there is room in the window.
  private func fill(_ window: inout Window, _ stream: ClientStream) async throws {
    while !window.isRead, window.chunks.count < PeerLimits.stateChunksInFlight {
      let next = next
      let chunk: RaftSnapshotChunk?
      do {
        chunk = try await pool.runIfActive { try next() }
      } catch {
        try? await stream.send(SnapshotRequest.abandon.encoded())
        throw Failure.final("the snapshot cannot be read: \(error)")
      }
      guard let chunk else {
        window.isRead = true
        return
      }
      window.chunks.append(chunk)
      window.nextNumber = chunk.number + 1
      window.isRead = chunk.isLast
      try await send(chunk, stream)
    }
  }

  private func send(_ chunk: RaftSnapshotChunk, _ stream: ClientStream) async throws {
    try await limiter.take(chunk.content.count)
    counters.sentBytes.add(chunk.content.count)
    try await stream.send(SnapshotRequest.chunk(chunk).encoded())
  }

  /// Waits for the next acknowledgement. Returns false once the snapshot is complete.
  private func take(_ stream: ClientStream, _ window: inout Window) async throws -> Bool {
    guard let message = try await stream.receive() else {
      throw CallStatus(.unavailable, "the receiver ended the stream")
    }
    switch try SnapshotResponse.decode(message) {
    case .expects(let number):
      if window.confirm(number) { return true }
      try? await stream.send(SnapshotRequest.abandon.encoded())
      throw Failure.final("the receiver lost acknowledged chunks")
    case .complete: return false
    case .refused(let refusal): throw Failure.final(refusal.message)
    }
  }

  private func fail(_ reason: String) -> LogIndex? {
    counters.snapshotsFailed.add()
    note(.warning, "a snapshot could not be sent to another member", [.init("error", reason)])
    return nil
  }

  private func note(
    _ level: MemberNotice.Level, _ text: String, _ details: [MemberNotice.Detail]
  ) {
    let names: [MemberNotice.Detail] = [
      .init("member", "\(member)"), .init("last-entry", "\(metadata.last)"),
    ]
    dialer.configuration.log(MemberNotice(level, text, names + details))
  }
}

/// A rate limiter in bytes per second, shared by all callers.
actor ByteRateLimiter {
  private let bytesPerSecond: Int
  /// The time by which all bytes admitted so far would have been sent at the configured rate.
  private var paidUntil = ContinuousClock.Instant.now
  /// The burst allowance after an idle period.
  private static let burst = Duration.milliseconds(20)

  init(bytesPerSecond: Int) { self.bytesPerSecond = max(1, bytesPerSecond) }

  /// Waits until `count` bytes may be sent.
  func take(_ count: Int) async throws {
    let now = ContinuousClock.Instant.now
    let start = max(paidUntil, now - Self.burst)
    paidUntil = start + .nanoseconds(Int64(Double(count) / Double(bytesPerSecond) * 1e9))
    if start > now { try await Task.sleep(until: start) }
  }
}
