internal import NIOCore

/// Consumes the input of a connection.
protocol ReadTurnTaker: AnyObject {
  /// Consumes one request, or a few kilobytes, from the start of `bytes`.
  /// - Returns: false to pause until `ReadTurns.goOn` is called.
  func take(_ bytes: inout ByteBuffer) -> Bool
  /// Called at the end of each deferred time slice.
  func didEndTurn()
}

/// Processes a connection's input in time slices of about a millisecond, because one read may contain thousands of
/// requests. The event loop polls its other sockets in between.
///
/// While more than 64 KiB are buffered, the socket is read only on disconnect. Confined to the connection's event loop.
final class ReadTurns {
  private let channel: any Channel
  private let mailbox: EventLoopMailbox
  /// The unprocessed input.
  private var rest = ByteBuffer()
  private var isTaking = false
  private var isReading = true
  /// Whether the connection is waiting for its next time slice.
  private(set) var isWaiting = false

  private static let turn = TimeAmount.milliseconds(1)
  /// Input up to this size is always processed within one slice, so the clock is not read.
  private static let shortBytes = 1_024
  private static let restBytes = 65_536

  init(_ channel: any Channel, _ mailbox: EventLoopMailbox) {
    self.channel = channel
    self.mailbox = mailbox
  }

  /// Processes received bytes, or buffers them behind earlier input.
  func receive(_ bytes: ByteBuffer, by taker: some ReadTurnTaker) {
    // Re-entry means that a write has failed, and NIO is draining the socket before closing it. No response is
    // possible.
    if isTaking { return }
    if rest.readableBytes == 0 { return take(bytes, by: taker) }
    var bytes = bytes
    rest.writeBuffer(&bytes)
    if rest.readableBytes > Self.restBytes { setReading(false) }
  }

  /// Stops reading from the socket until `goOn`, except on disconnect.
  func pause() { setReading(false) }

  /// Processes the buffered input, unless the connection is waiting for a time slice.
  func goOn(by taker: some ReadTurnTaker) {
    if isTaking || isWaiting { return }
    if rest.readableBytes > 0 {
      let bytes = rest
      rest = ByteBuffer()
      take(bytes, by: taker)
    }
    if rest.readableBytes == 0 { setReading(true) }
  }

  private func take(_ bytes: ByteBuffer, by taker: some ReadTurnTaker) {
    var bytes = bytes
    let end = bytes.readableBytes > Self.shortBytes ? channel.eventLoop.now + Self.turn : nil
    isTaking = true
    while bytes.readableBytes > 0, taker.take(&bytes) {
      if let end, bytes.readableBytes > 0, channel.eventLoop.now >= end {
        awaitTurn(of: taker)
        break
      }
    }
    isTaking = false
    if bytes.readableBytes > 0 { rest = bytes }
  }

  private func awaitTurn(of taker: some ReadTurnTaker) {
    isWaiting = true
    mailbox.writeTurns.wait {
      self.isWaiting = false
      self.goOn(by: taker)
      taker.didEndTurn()
    }
  }

  private func setReading(_ isReading: Bool) {
    if isReading == self.isReading { return }
    self.isReading = isReading
    _ = channel.setOption(.autoRead, value: isReading)
  }
}
