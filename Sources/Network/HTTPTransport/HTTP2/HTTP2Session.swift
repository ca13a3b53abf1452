public import CKeelsonNGHTTP2
internal import KeelsonPrimitives
public import NIOCore

/// One end of an HTTP/2 connection, without I/O: it consumes bytes, calls the subclass's hooks, and produces bytes.
///
/// It wraps an nghttp2 session. DATA payloads go directly from the streams' queues into `output` (nghttp2's `NO_COPY`
/// mode). Confined to one event loop.
@safe
open class HTTP2Session {
  /// How much data a stream can send.
  public enum ReadResult {
    /// These bytes are available, and more may follow.
    case bytes(Int)
    /// These are the last bytes, and trailers follow.
    case lastBytesBeforeTrailers(Int)
    /// These bytes end the stream.
    case lastBytes(Int)
    /// No data is available until `resume` is called.
    case later
  }

  package let mailbox: EventLoopMailbox
  /// The handler that writes `output` to the socket. It owns this session, and clears this reference when the socket
  /// closes. A weak reference would slow down every retain of the handler.
  package final var connection: (any Flushable)?
  /// The bytes that `produce` has serialized. Accesses span calls, so they have dynamic exclusivity checks.
  package private(set) final var output = ByteBuffer()
  /// The number of serialized bytes that wait in `output`.
  package private(set) final var gathered = 0
  /// The first fatal error of the connection.
  package private(set) final var failure: String?
  /// Whether the connection is to be closed once all output is written.
  package final var closesAfterFlush = false
  /// The clock for deadlines, pings and rate limits.
  package let now: @Sendable () -> NIODeadline
  private var handle: OpaquePointer?
  private var isBusy = false
  private var isTouched = false
  private var outputLimit = 0
  /// Whether `didProduce` must be called after the next frames are serialized.
  package final var hasFollowUp = false
  /// Whether bytes have arrived since the last tick.
  package final var hasReceived = false

  /// The maximum number of queued outbound frames, beyond one per stream. A peer that causes more is disconnected.
  private static let queuedFrames = 20_000
  /// The number of bytes by which the last serialized frame may exceed the limit passed to `produce`.
  private static let frameBytes = 16_384 + 9
  /// The maximum size of an output buffer that is reused.
  private static let maxRetainedOutputBytes = 65_536
  private static let maxIdleOutputBytes = 2_048

  // As a `package` initializer, Swift 6.3 reports an infinite recursion in each subclass.
  public init(
    isServer: Bool, settings: [(id: nghttp2_settings_id, value: UInt32)], connectionWindow: Int,
    mailbox: EventLoopMailbox, now: @escaping @Sendable () -> NIODeadline
  ) {
    self.mailbox = mailbox
    self.now = now
    var created: OpaquePointer?
    let context = unsafe Unmanaged.passUnretained(self).toOpaque()
    let result =
      isServer
      ? unsafe nghttp2_session_server_new2(
        &created, HTTP2Callbacks.shared.table, context, HTTP2Callbacks.shared.serverOptions)
      : unsafe nghttp2_session_client_new2(
        &created, HTTP2Callbacks.shared.table, context, HTTP2Callbacks.shared.clientOptions)
    invariant(result == 0, "nghttp2 cannot make a session: \(result)")
    unsafe handle = created
    let entries = settings.map {
      nghttp2_settings_entry(settings_id: Int32($0.id.rawValue), value: $0.value)
    }
    _ = unsafe nghttp2_submit_settings(
      handle, UInt8(NGHTTP2_FLAG_NONE.rawValue), entries, entries.count)
    _ = unsafe nghttp2_session_set_local_window_size(
      handle, UInt8(NGHTTP2_FLAG_NONE.rawValue), 0, Int32(connectionWindow))
  }

  deinit { unsafe nghttp2_session_del(handle) }

  // MARK: Bytes in and out

  /// Processes bytes from the peer.
  package final func receive(_ bytes: UnsafeRawBufferPointer) {
    guard failure == nil, !closesAfterFlush else { return }
    hasReceived = true
    unsafe willReceive(bytes)
    isBusy = true
    let taken = unsafe nghttp2_session_mem_recv(
      handle, bytes.baseAddress?.assumingMemoryBound(to: UInt8.self), bytes.count)
    isBusy = false
    if taken < 0 {
      fail(unsafe String(cString: nghttp2_strerror(Int32(taken))))
    } else if unsafe nghttp2_session_get_outbound_queue_size(handle)
      > Self.queuedFrames + openStreams
    {
      fail("the peer causes more frames than it reads")
    }
    didFinishReceiving()
  }

  /// Serializes about `limit` bytes into `output`. Returns false if there is nothing to send.
  package final func produce(limit: Int) -> Bool {
    if unsafe !hasFollowUp && nghttp2_session_want_write(handle) == 0 {
      isTouched = false
      return false
    }
    let wasFull = outputLimit > 0 && gathered >= outputLimit
    if output.capacity == 0 { swap(&output, &mailbox.spareOutput) }
    Self.empty(&output, expecting: wasFull ? limit : min(limit, bytesToSend))
    gathered = 0
    isTouched = false
    guard failure == nil else { return false }
    outputLimit = limit
    repeat {
      isBusy = true
      while gathered < limit {
        var data: UnsafePointer<UInt8>?
        let count = unsafe nghttp2_session_mem_send(handle, &data)
        if count <= 0 {
          if count < 0 { fail(unsafe String(cString: nghttp2_strerror(Int32(count)))) }
          break
        }
        gathered += count
        unsafe output.writeBytes(UnsafeRawBufferPointer(start: data, count: count))
      }
      isBusy = false
    } while hasFollowUp && didProduce() && gathered < limit && failure == nil
    return gathered > 0
  }

  /// Passes a grown output buffer on to the next session, so that thousands of idle connections do not keep one each.
  package final func releaseOutput() {
    guard output.capacity > Self.maxIdleOutputBytes else { return }
    mailbox.spareOutput = exchange(&output, with: ByteBuffer())
  }

  private static func empty(_ output: inout ByteBuffer, expecting count: Int) {
    if count > maxRetainedOutputBytes {
      // Reserve the full size, to avoid repeated doubling.
      output.clear(minimumCapacity: count + frameBytes)
    } else if output.capacity > maxRetainedOutputBytes {
      output = ByteBuffer()
    } else {
      output.clear()
    }
  }

  /// Whether the connection has nothing left to do.
  package final var isOver: Bool {
    unsafe failure != nil
      || (nghttp2_session_want_read(handle) == 0 && nghttp2_session_want_write(handle) == 0)
  }

  /// Marks the connection as failed, without sending a GOAWAY.
  package final func fail(_ reason: String) {
    if failure == nil { failure = reason }
  }

  package final func needsFlush() {
    if isBusy || isTouched { return }
    guard let connection else { return }
    isTouched = true
    mailbox.touch(connection)
  }

  // MARK: Sending

  /// Sends the headers of a response, or of a request if `streamID` is nil. `hasBody` is whether DATA frames follow.
  /// - Returns: the stream ID, or nil if nghttp2 rejects the headers.
  package final func submitHeaders(
    stream streamID: Int32?, _ headers: HeaderBlock, hasBody: Bool
  ) -> Int32? {
    var provider = unsafe nghttp2_data_provider(
      source: nghttp2_data_source(), read_callback: HTTP2Callbacks.read)
    let result = unsafe headers.withNameValues { fields in
      unsafe withUnsafePointer(to: &provider) { provider in
        let source = unsafe hasBody ? provider : nil
        if let streamID {
          return unsafe nghttp2_submit_response(
            handle, streamID, fields.baseAddress, fields.count, source)
        }
        return unsafe nghttp2_submit_request(
          handle, nil, fields.baseAddress, fields.count, source, nil)
      }
    }
    needsFlush()
    return result < 0 ? nil : (streamID ?? result)
  }

  /// Submits the trailers of a stream whose last bytes `read` has just announced.
  package final func submitTrailers(stream streamID: Int32, _ headers: HeaderBlock) {
    _ = unsafe headers.withNameValues { fields in
      unsafe nghttp2_submit_trailer(handle, streamID, fields.baseAddress, fields.count)
    }
  }

  /// Resumes a stream that was deferred for lack of data.
  package final func resume(stream streamID: Int32) {
    _ = unsafe nghttp2_session_resume_data(handle, streamID)
    needsFlush()
  }

  /// Sends RST_STREAM.
  package final func reset(stream streamID: Int32, _ code: nghttp2_error_code) {
    _ = unsafe nghttp2_submit_rst_stream(
      handle, UInt8(NGHTTP2_FLAG_NONE.rawValue), streamID, code.rawValue)
    needsFlush()
  }

  /// Credits `count` bytes to the flow-control windows of the stream and the connection.
  package final func consume(stream streamID: Int32, _ count: Int) {
    if count > 0 { _ = unsafe nghttp2_session_consume(handle, streamID, count) }
  }

  /// Credits `count` bytes to the connection's flow-control window only.
  package final func consumeConnection(_ count: Int) {
    if count > 0 { _ = unsafe nghttp2_session_consume_connection(handle, count) }
  }

  /// Credits `count` bytes to the stream's flow-control window only.
  package final func consumeStream(_ stream: Int32, _ count: Int) {
    if count > 0 { _ = unsafe nghttp2_session_consume_stream(handle, stream, count) }
  }

  package final func submitPing() {
    _ = unsafe nghttp2_submit_ping(handle, UInt8(NGHTTP2_FLAG_NONE.rawValue), nil)
    needsFlush()
  }

  /// Sends the first GOAWAY of a graceful shutdown, which refuses no streams yet.
  package final func submitShutdownNotice() {
    _ = unsafe nghttp2_submit_shutdown_notice(handle)
    needsFlush()
  }

  /// Sends a GOAWAY that refuses new streams. Open streams continue.
  package final func submitGoAway(_ code: nghttp2_error_code, _ text: String = "") {
    let last = unsafe nghttp2_session_get_last_proc_stream_id(handle)
    let bytes = Array(text.utf8)
    _ = unsafe nghttp2_submit_goaway(
      handle, UInt8(NGHTTP2_FLAG_NONE.rawValue), last, code.rawValue, bytes, bytes.count)
    needsFlush()
  }

  final var canRequest: Bool {
    unsafe failure == nil && nghttp2_session_check_request_allowed(handle) != 0
  }

  /// The peer's limit on concurrent streams. nghttp2 queues further ones.
  final var peerStreamsMax: Int {
    unsafe Int(nghttp2_session_get_remote_settings(handle, NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS))
  }

  // MARK: Hooks for subclasses

  open var openStreams: Int { 0 }
  /// The number of unsent bytes of all streams, as a hint for sizing the output buffer.
  open var bytesToSend: Int { 0 }
  open func willReceive(_ bytes: UnsafeRawBufferPointer) {}
  open func didBeginHeaders(stream: Int32, isRequest: Bool) {}
  open func didReceiveField(
    stream: Int32, name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer
  ) -> Bool { true }
  /// Called at the end of a header block. `isLast` is the END_STREAM flag.
  open func didReceiveHeaders(stream: Int32, isRequest: Bool, isLast: Bool) {}
  open func didReceiveData(stream: Int32, _ bytes: UnsafeRawBufferPointer) {}
  open func didReceiveEnd(stream: Int32) {}
  open func didReceivePing() {}
  open func didReceiveReset(stream: Int32) {}
  open func didReceiveGoAway(code: UInt32, text: String) {}
  /// Called for a frame that makes no progress: SETTINGS, PRIORITY or empty DATA.
  open func didReceiveIdleFrame() {}
  open func didSendEnd(stream: Int32) {}
  /// Called when nghttp2 drops a header block above 64 KiB. nghttp2 closes the stream only if the block is a request.
  open func didDropHeaders(stream: Int32) {}
  open func didClose(stream: Int32, code: UInt32) {}
  open func didFinishReceiving() {}
  /// Called after frames were serialized, if `hasFollowUp` is set. Returns whether there may be more output.
  open func didProduce() -> Bool { false }
  open func read(stream: Int32, upTo limit: Int) -> ReadResult { .later }
  open func move(stream: Int32, count: Int, to output: inout ByteBuffer) {}

  /// Whether `output` holds enough for one write.
  final var isOutputFull: Bool { gathered >= outputLimit }

  /// Writes a DATA frame: its header, then the stream's next bytes, as many as `read` has just announced.
  final func writeFrame(stream: Int32, header: UnsafeRawBufferPointer, count: Int) {
    unsafe write(stream: stream, header: header, count: count, to: &output)
  }

  private func write(
    stream: Int32, header: UnsafeRawBufferPointer, count: Int, to output: inout ByteBuffer
  ) {
    output.reserveCapacity(minimumWritableBytes: header.count + count)
    unsafe output.writeBytes(header)
    if count > 0 { move(stream: stream, count: count, to: &output) }
    gathered = output.readableBytes
  }
}
