internal import Glibc
internal import KeelsonHTTPTransport
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import NIOCore

/// Disconnects a client that stops reading its responses, and keeps a closing connection open until
/// the client has received everything.
///
/// Cost: nothing while the client keeps up, and one check per second while output is backed up.
///
/// `@unchecked Sendable`: confined to the connection's event loop.
final class StalledClientMonitor: @unchecked Sendable {
  private let channel: any Channel
  private let budget: MemoryBudget
  private let onStall: () -> Void
  private let descriptor: NIOBSDSocket.Handle?
  /// The number of response bytes written to the channel. Control frames are excluded, because they
  /// do not show that the client reads responses.
  private var sentBytes = 0
  /// The number of response bytes not yet written to the channel, and the total counted in the
  /// `MemoryBudget`.
  private var waitingBytes = 0
  private var accountedBytes = 0
  private struct Progress {
    let position: Int
    let at: NIODeadline
  }

  /// The client's last observed read progress, and when it changed.
  private var progress = Progress(position: -1, at: .distantPast)
  /// The client's read progress at the last throughput check.
  private var pace = Progress(position: 0, at: .distantPast)
  private var isCheckScheduled = false
  private var isFinishing = false
  private var hasClosedOutput = false
  /// Whether the client has closed its side, and may still read.
  var hasClientEnded = false
  /// Whether the client may still be sending a rejected request. Many clients read only when they
  /// have sent all of it.
  var expectsInput = false
  /// Ends the streams whose responses the client does not read, and returns whether there were any.
  var endUnreadStreams: () -> Bool = { false }

  /// The number of unread response bytes that is tolerated indefinitely.
  private static let negligibleBytes = 65_536
  private static let checkInterval = TimeAmount.seconds(1)
  /// How long a client may read nothing.
  private static let stallTimeout = TimeAmount.lasting(Double(TransportLimits.stalledClientSeconds))
  /// The interval of the minimum throughput check, which applies only while responses crowd the
  /// memory budget. It is longer than the pauses of a busy client, and shorter than the wait of the
  /// requests that need the memory.
  private static let paceInterval = TimeAmount.seconds(10)
  private static let slowBytes = 10 * TransportLimits.slowClientBytesPerSecond
  /// The poll interval of a closing connection, and how long a client that has received everything
  /// may take to close its side. Closing a socket with unread input sends a TCP reset, which can
  /// discard the last response.
  private static let endInterval = TimeAmount.milliseconds(20)
  private static let linger = TimeAmount.milliseconds(200)
  private static let uploadLinger = TimeAmount.seconds(TransportLimits.slowRequestSeconds)

  /// Creates a monitor that calls `onStall` before it disconnects a stalled client.
  init(_ channel: any Channel, budget: MemoryBudget, onStall: @escaping () -> Void) {
    self.channel = channel
    self.budget = budget
    self.onStall = onStall
    descriptor =
      (try? channel.pipeline.syncOperations.withUnsafeTransportIfAvailable(
        of: NIOBSDSocket.Handle.self
      ) { $0 }) ?? nil
  }

  /// Records the total response bytes written to the channel, and the bytes still queued behind
  /// them.
  func note(sent: Int, waiting: Int) {
    (sentBytes, waitingBytes) = (sent, waiting)
    if waiting != accountedBytes { account(waiting) }
    if isCheckScheduled || waiting <= Self.negligibleBytes && channel.isWritable { return }
    isCheckScheduled = true
    progress = Progress(position: sentBytes - restBytes, at: channel.eventLoop.now)
    pace = progress
    channel.eventLoop.scheduleTask(in: Self.checkInterval) { self.check() }
  }

  /// Removes a closed connection's bytes from the `MemoryBudget`.
  func end() { account(0) }

  private func account(_ bytes: Int) {
    budget.addUnsent(bytes - accountedBytes)
    accountedBytes = bytes
  }

  /// The number of bytes that the channel buffers because the socket is full.
  private var bufferedBytes: Int {
    (try? channel.syncOptions?.getOption(.bufferedWritableBytes)) ?? 0
  }

  private func check() {
    channel.eventLoop.assertInEventLoop()
    guard channel.isActive, !isFinishing else { return }
    isCheckScheduled = false
    let buffered = bufferedBytes
    account(waitingBytes + buffered)
    if waitingBytes + buffered <= Self.negligibleBytes { return }

    if hasStalled(sentBytes - restBytes) {
      // A client that still reads other streams, as a kube-apiserver would, must not lose them too.
      let isReading = buffered == 0 && channel.eventLoop.now - progress.at < Self.paceInterval
      guard isReading, endUnreadStreams() else { return disconnect() }
    }
    isCheckScheduled = true
    channel.eventLoop.scheduleTask(in: Self.checkInterval) { self.check() }
  }

  private func hasStalled(_ position: Int) -> Bool {
    let now = channel.eventLoop.now
    if position != progress.position {
      progress = Progress(position: position, at: now)
    }

    if now - pace.at >= Self.paceInterval {
      let isSlow = abs(position - pace.position) < Self.slowBytes
      pace = Progress(position: position, at: now)
      if isSlow, budget.isCrowdedByResponses { return true }
    }
    return now - progress.at >= Self.stallTimeout
  }

  private func disconnect() {
    onStall()
    channel.closeAtOnce()
  }

  // MARK: Graceful close

  /// Closes the connection once the client has received everything or, if it has half-closed, once
  /// everything is written.
  func finish() {
    channel.eventLoop.assertInEventLoop()
    if isFinishing { return }
    isCheckScheduled = true
    isFinishing = true
    progress = Progress(position: -1, at: channel.eventLoop.now)
    pace = Progress(position: restBytes, at: progress.at)
    awaitEnd()
  }

  /// Half-closes the connection. If the client has half-closed too, it waits for buffered writes,
  /// which closing the channel would drop.
  private func closeOutput() {
    if hasClosedOutput || hasClientEnded && bufferedBytes > 0 { return }
    hasClosedOutput = true
    channel.close(mode: .output, promise: nil)
  }

  /// Whether written bytes have not reached the client yet.
  var hasRest: Bool { restBytes > 0 }

  /// The number of written bytes that are buffered or unacknowledged.
  private var restBytes: Int { bufferedBytes + unacknowledgedBytes }

  private func awaitEnd() {
    closeOutput()
    guard channel.isActive else { return }
    let rest = restBytes
    let now = channel.eventLoop.now
    let linger = expectsInput && !hasClientEnded ? Self.uploadLinger : Self.linger
    if rest == 0, progress.position == 0, now - progress.at >= linger {
      return channel.closeAtOnce()
    }
    if rest > 0, hasStalled(rest) { return disconnect() }
    if rest == 0, progress.position != 0 {
      progress = Progress(position: 0, at: now)
    }
    channel.eventLoop.scheduleTask(in: Self.endInterval) { self.awaitEnd() }
  }

  /// The number of bytes in the socket's send queue that the client has not acknowledged.
  private var unacknowledgedBytes: Int {
    guard let descriptor else { return 0 }
    var count: Int32 = 0
    guard unsafe ioctl(descriptor, UInt(TIOCOUTQ), &count) == 0 else { return 0 }
    return Int(count)
  }
}
