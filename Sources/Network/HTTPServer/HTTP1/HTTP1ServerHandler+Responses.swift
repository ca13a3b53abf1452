internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import NIOHTTP1
internal import Synchronization

/// Writes responses, with backpressure from the client and in time slices shared with the loop's other connections.
extension HTTP1ServerHandler: HTTPResponseSink {
  var isWritable: Bool {
    // Check `context` too: a producer whose write has detected a disconnect would otherwise keep writing.
    context != nil && output.byteCount == 0 && !waitsForSlice && channel.isWritable
  }

  func begin(status: Int, headers: Headers, bodyLength: Int?) {
    guard let context else { return }
    head = makeHead(status, headers, bodyLength)
    if isStreamed { context.writeAndFlush(wrapOutboundOut(takeHead(0)), promise: nil) }
    if status == 101 {
      if upgrade == nil { upgrade = WebSocketSession(on: self) }
      mailbox.execute { self.reader?.resume() }
    }
  }

  /// Starts a response.
  /// - Returns: the serialized head, with spare capacity for a small body.
  private func makeHead(_ status: Int, _ headers: Headers, _ bodyLength: Int?) -> ByteBuffer {
    let allowsBody = status != 204 && status != 304
    let knowsChunks = version.major > 1 || version.major == 1 && version.minor >= 1
    isStreamed = bodyLength == nil
    isChunked = isStreamed && knowsChunks && allowsBody && status != 101
    if !allowsBody { lacksBody = true }
    // The client would repeat its request on this connection, where a load balancer has no choice.
    if status == 503, acceptor.registry.isSendingAway { askClientToLeave() }
    // For HTTP/1.0 clients, only closing the connection ends a streamed body.
    if isShuttingDown || isStreamed && !knowsChunks { keepsAlive = false }
    let room = 512 + headers.byteCount + 4 * headers.count
    // Use a local variable: mutating a property across calls would add dynamic exclusivity checks.
    var head = mailbox.responseBuffer(room + min(bodyLength ?? 0, WriteScheduler.writeBytes))
    _ = unsafe head.writeWithUnsafeMutableBytes(minimumWritableBytes: room) { target in
      var text = unsafe ResponseHeadWriter(target)
      text.append(status, version)
      unsafe headers.visit { name, value in
        unsafe text.append(name: name, value: value)
        return true
      }
      if let bodyLength, allowsBody {
        text.append("content-length: ")
        text.append(number: bodyLength)
        text.append("\r\n")
      }
      if !keepsAlive, status != 101 {
        text.append("connection: close\r\n")
      } else if !knowsChunks {
        // Confirm keep-alive explicitly, or HTTP/1.0 clients wait for the connection to close.
        text.append("connection: keep-alive\r\n")
      }
      if isChunked { text.append("transfer-encoding: chunked\r\n") }
      text.append("\r\n")
      return text.count
    }
    return head
  }

  /// Returns a buffer with the given spare capacity, which starts with the response head if that is still unsent.
  private func takeHead(_ room: Int) -> ByteBuffer {
    var buffer = ByteBuffer()
    swap(&buffer, &head)
    buffer.reserveCapacity(minimumWritableBytes: room)
    return buffer
  }

  func respond(status: Int, headers: Headers, body: Bytes) {
    if respondInOneWrite(status, headers, body.span) { return }
    begin(status: status, headers: headers, bodyLength: body.count)
    write(body)
    end()
  }

  func respond(status: Int, headers: Headers, lending body: Span<UInt8>) {
    if respondInOneWrite(status, headers, body) { return }
    begin(status: status, headers: headers, bodyLength: body.count)
    write(body.copy)
    end()
  }

  /// The fast path, which sends a complete response in one write.
  /// - Returns: false if the response is too large, or must wait for the client to read or for other connections to
  ///   write.
  private func respondInOneWrite(_ status: Int, _ headers: Headers, _ body: Span<UInt8>) -> Bool {
    guard let context, isWritable, body.count <= WriteScheduler.writeBytes,
      bytesInSlice + body.count < mailbox.writeScheduler.bytesAtOnce
    else { return false }
    var response = makeHead(status, headers, body.count)
    if !lacksBody {
      _ = unsafe body.withUnsafeBytes { unsafe response.writeBytes($0) }
      note(written: body.count)
    }
    responder = nil
    context.writeAndFlush(wrapOutboundOut(response), promise: nil)
    mailbox.keep(response)
    delivery.note(sent: sentBytes, waiting: 0)
    didRespond()
    return true
  }

  private func note(written count: Int) {
    sentBytes += count
    bytesInSlice += count
    metrics.sentBytes.add(count, ordering: .relaxed)
  }

  func write(_ bytes: Bytes) {
    guard let context, !lacksBody, !bytes.isEmpty else { return }
    guard isChunked, bytes.count <= ChunkFraming.pieceBytes, !isWriting, isWritable,
      bytesInSlice + bytes.count < mailbox.writeScheduler.bytesAtOnce
    else {
      output.append(bytes, .none)
      return writeOutput()
    }
    isWriting = true
    note(written: bytes.count)
    context.writeAndFlush(wrapOutboundOut(mailbox.chunks.framed(bytes)), promise: nil)
    isWriting = false
    delivery.note(sent: sentBytes, waiting: 0)
  }

  /// Writes queued output while the channel is writable, yielding between time slices. With TLS, a hundred megabytes
  /// would otherwise block the loop for a tenth of a second.
  private func writeOutput() {
    guard let context, !isWriting else { return }
    isWriting = true
    while output.byteCount > 0, !waitsForSlice, channel.isWritable {
      let count = min(output.byteCount, WriteScheduler.writeBytes)
      var bytes = takeHead(count + ChunkFraming.overhead)
      if isChunked { bytes.writeString(ChunkFraming.head(count)) }
      output.move(count, to: &bytes)
      if isChunked { bytes.writeStaticString(ChunkFraming.end) }
      note(written: count)
      if bytesInSlice >= WriteScheduler.writeBytes,
        bytesInSlice >= (isInSlice ? WriteScheduler.sliceBytes : mailbox.writeScheduler.bytesAtOnce)
      {
        awaitSlice()
      }
      context.write(wrapOutboundOut(bytes), promise: nil)
      if isStreamed || output.byteCount > 0 { context.flush() }
    }
    isWriting = false
    delivery.note(sent: sentBytes, waiting: output.byteCount)
  }

  private func awaitSlice() {
    bytesInSlice = 0
    waitsForSlice = true
    mailbox.writeScheduler.wait {
      self.waitsForSlice = false
      self.isInSlice = true
      self.resume()
      self.isInSlice = false
    }
  }

  /// Writes queued output, and then lets the responder produce more.
  func resume() {
    if isWriting { return }
    writeOutput()
    guard output.byteCount == 0 else { return }
    if hasEnded { finishResponse() } else if isWritable { responder?.onWritable?() }
  }

  func end() {
    if let upgrade, responder != nil { upgrade.willEnd() }
    guard let context else { return }
    responder = nil
    hasEnded = true
    guard output.byteCount == 0 else { return }
    if channel.isWritable { return finishResponse() }
    // Delay the next request until the channel is writable, or response heads alone could exhaust memory. Flush,
    // because unflushed data could keep the channel unwritable forever. The flush may call `resume` synchronously.
    context.flush()
    delivery.note(sent: sentBytes, waiting: output.byteCount)
  }

  private func finishResponse() {
    guard let context else { return }
    hasEnded = false
    let hasLastChunk = isChunked && !lacksBody
    if hasLastChunk || head.readableBytes > 0 {
      var end = takeHead(8)
      if hasLastChunk { end.writeStaticString("0\r\n\r\n") }
      context.writeAndFlush(wrapOutboundOut(end), promise: nil)
      mailbox.keep(end)
    } else {
      context.flush()
    }
    delivery.note(sent: sentBytes, waiting: 0)
    didRespond()
  }

  func keep(_ room: RequestAllowance) { allowance = room }

  func abort() {
    output.removeAll()
    channel.closeAtOnce()
  }
}
