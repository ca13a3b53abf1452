internal import Glibc
internal import NIOCore
internal import Primitives

/// Sees to it that a client takes what waits for it: a connection whose client takes nothing is cut off, and one that ends
/// stays open until the client has what was written last.
///
/// Cost: nothing while the client keeps up; a look each second while more than a little waits. Used on the connection's
/// event loop only.
final class StalledClientMonitor: @unchecked Sendable {
  private let channel: any Channel
  private let budget: ResponseBudget
  private let onStall: () -> Void
  private let descriptor: NIOBSDSocket.Handle?
  /// Bytes of answers that were handed to the channel; pings and their like say nothing of whether anybody reads.
  private var sentBytes = 0
  /// Bytes that wait behind those, and what of all that the budget knows.
  private var waitingBytes = 0
  private var accountedBytes = 0
  /// What the client had taken when that was last seen to change, and when.
  private var taken = -1
  private var takenAt = NIODeadline.distantPast
  /// The same, as of the last look at its pace.
  private var pace = (taken: 0, at: NIODeadline.distantPast)
  private var isLooking = false
  private var isFinishing = false
  private var hasClosedOutput = false
  /// Whether the client has closed its side, and may still read.
  var hasClientEnded = false

  /// Bytes that a client may leave waiting for as long as it likes.
  private static let negligibleBytes = 65_536
  private static let lookInterval = TimeAmount.seconds(1)
  /// How long a client may take nothing, and how long when the server holds too much.
  private static let patience = TimeAmount.lasting(Double(TransportLimits.stalledClientSeconds))
  private static let shortPatience = TimeAmount.seconds(1)
  /// How often its pace is looked at, which counts only in the latter case: some bytes now and then are no reason to hold an
  /// answer for ever.
  private static let paceInterval = TimeAmount.seconds(10)
  private static let slowBytes = 10 * TransportLimits.slowClientBytesPerSecond
  /// How often a connection that ends is looked at, and how long a client that has everything may take to close its side:
  /// a socket that is closed with unread input resets the connection, and the client may never see why.
  private static let endInterval = TimeAmount.milliseconds(20)
  private static let linger = TimeAmount.milliseconds(200)

  /// - Parameter onStall: called before a connection is cut off because its client takes nothing.
  init(_ channel: any Channel, budget: ResponseBudget, onStall: @escaping () -> Void) {
    self.channel = channel
    self.budget = budget
    self.onStall = onStall
    descriptor =
      (try? channel.pipeline.syncOperations.withUnsafeTransportIfAvailable(
        of: NIOBSDSocket.Handle.self
      ) { $0 }) ?? nil
  }

  /// Takes note how many bytes of answers have been handed to the channel in all, and how many wait behind them.
  func note(sent: Int, waiting: Int) {
    (sentBytes, waitingBytes) = (sent, waiting)
    if waiting != accountedBytes { account(waiting) }
    if isLooking || waiting <= Self.negligibleBytes && channel.isWritable { return }
    isLooking = true
    (taken, takenAt) = (sentBytes - restBytes, channel.eventLoop.now)
    pace = (taken, takenAt)
    channel.eventLoop.scheduleTask(in: Self.lookInterval) { self.look() }
  }

  /// Gives back what the connection held: it is gone.
  func end() { account(0) }

  private func account(_ bytes: Int) {
    budget.change(by: bytes - accountedBytes)
    accountedBytes = bytes
  }

  /// Bytes that the channel holds since the socket did not take them.
  private var bufferedBytes: Int {
    (try? channel.syncOptions?.getOption(.bufferedWritableBytes)) ?? 0
  }

  private func look() {
    guard channel.isActive, !isFinishing else { return }
    isLooking = false
    let buffered = bufferedBytes
    account(waitingBytes + buffered)
    if waitingBytes + buffered <= Self.negligibleBytes { return }
    if hasStalled(sentBytes - restBytes) { return cutOff() }
    isLooking = true
    channel.eventLoop.scheduleTask(in: Self.lookInterval) { self.look() }
  }

  private func hasStalled(_ position: Int) -> Bool {
    let now = channel.eventLoop.now
    if now - pace.at >= Self.paceInterval {
      let isSlow = abs(position - pace.taken) < Self.slowBytes
      pace = (position, now)
      if isSlow, budget.isExceeded { return true }
    }
    if position != taken {
      (taken, takenAt) = (position, now)
      return false
    }
    return now - takenAt >= (budget.isExceeded ? Self.shortPatience : Self.patience)
  }

  private func cutOff() {
    onStall()
    channel.closeAtOnce()
  }

  // MARK: The last bytes

  /// Closes the connection once the client has everything; if it has closed its side, once everything is written.
  func finish() {
    if isFinishing { return }
    (isLooking, isFinishing) = (true, true)
    (taken, takenAt) = (-1, channel.eventLoop.now)
    pace = (restBytes, takenAt)
    awaitEnd()
  }

  /// That closes everything if the client has closed its side, and drops what is yet to be written.
  private func closeOutput() {
    if hasClosedOutput || hasClientEnded && bufferedBytes > 0 { return }
    hasClosedOutput = true
    channel.close(mode: .output, promise: nil)
  }

  /// Whether the client lacks something that was written.
  var hasRest: Bool { restBytes > 0 }

  /// Bytes that were written and that the client's system does not have.
  private var restBytes: Int { bufferedBytes + unacknowledgedBytes }

  private func awaitEnd() {
    closeOutput()
    guard channel.isActive else { return }
    let rest = restBytes
    let now = channel.eventLoop.now
    if rest == 0, taken == 0, now - takenAt >= Self.linger { return channel.closeAtOnce() }
    if rest > 0, hasStalled(rest) { return cutOff() }
    if rest == 0, taken != 0 { (taken, takenAt) = (0, now) }
    channel.eventLoop.scheduleTask(in: Self.endInterval) { self.awaitEnd() }
  }

  /// Bytes that the client's system has not confirmed.
  private var unacknowledgedBytes: Int {
    guard let descriptor else { return 0 }
    var count: Int32 = 0
    guard unsafe ioctl(descriptor, UInt(TIOCOUTQ), &count) == 0 else { return 0 }
    return Int(count)
  }
}
