internal import KeelsonHTTPTransport
internal import NIOCore

protocol ReadConsumer: AnyObject {
  /// Consumes one request, or a few kilobytes, from the start of `bytes`.
  /// - Returns: false to pause until `ReadScheduler.resume` is called.
  func take(_ bytes: inout ByteBuffer) -> Bool
  /// Called after input was processed in a later event loop iteration than the one that read it.
  func didEndSlice()
}

/// Processes a connection's input in time slices of about a millisecond, because one read may contain thousands of
/// requests. The event loop polls its other sockets in between.
///
/// While more than 64 KiB are buffered, the socket is read only on disconnect. Confined to the connection's event loop.
final class ReadScheduler {
  private let channel: any Channel
  private let mailbox: EventLoopMailbox
  /// The unprocessed input.
  private var rest = ByteBuffer()
  private var isTaking = false
  private var isReading = true
  /// Whether the connection has yielded the event loop, and is queued to process more input.
  private(set) var isWaiting = false

  private static let sliceDuration = TimeAmount.milliseconds(1)
  /// The input size up to which processing always fits in one time slice, so that the clock is not read.
  private static let shortBytes = 1_024
  private static let restBytes = 65_536

  init(_ channel: any Channel, _ mailbox: EventLoopMailbox) {
    self.channel = channel
    self.mailbox = mailbox
  }

  /// Processes received bytes, or buffers them behind earlier input.
  func receive(_ bytes: ByteBuffer, by consumer: some ReadConsumer) {
    // Re-entry means that a write has failed, and NIO is draining the socket before closing it. No response is
    // possible.
    if isTaking { return }
    if rest.readableBytes == 0 { return take(bytes, by: consumer) }
    var bytes = bytes
    rest.writeBuffer(&bytes)
    if rest.readableBytes > Self.restBytes { setReading(false) }
  }

  /// Stops reading from the socket until `resume`, except on disconnect.
  func pause() { setReading(false) }

  /// Processes the buffered input, unless the connection is already queued to do so later.
  func resume(by consumer: some ReadConsumer) {
    if isTaking || isWaiting { return }
    if rest.readableBytes > 0 {
      let bytes = rest
      rest = ByteBuffer()
      take(bytes, by: consumer)
    }
    if rest.readableBytes == 0 { setReading(true) }
  }

  private func take(_ bytes: ByteBuffer, by consumer: some ReadConsumer) {
    var bytes = bytes
    let end =
      bytes.readableBytes > Self.shortBytes ? channel.eventLoop.now + Self.sliceDuration : nil
    isTaking = true
    while bytes.readableBytes > 0, consumer.take(&bytes) {
      if let end, bytes.readableBytes > 0, channel.eventLoop.now >= end {
        awaitSlice(of: consumer)
        break
      }
    }
    isTaking = false
    if bytes.readableBytes > 0 { rest = bytes }
  }

  private func awaitSlice(of consumer: some ReadConsumer) {
    isWaiting = true
    mailbox.writeScheduler.wait {
      self.isWaiting = false
      self.resume(by: consumer)
      consumer.didEndSlice()
    }
  }

  private func setReading(_ isReading: Bool) {
    if isReading == self.isReading { return }
    self.isReading = isReading
    _ = channel.setOption(.autoRead, value: isReading)
  }
}
