internal import CKeelsonNGHTTP2
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import Synchronization

extension HTTP2ServerSession {
  func take(_ bytes: UnsafeRawBufferPointer, _ position: inout Int, on call: ServerCall) {
    call.state.isDelivering = true
    defer { call.state.isDelivering = false }
    var refusal: CallStatus?
    do throws(CallStatus) {
      while !call.isFinished, !call.state.isPaused,
        let (body, isCompressed) = try unsafe call.input.assembler.next(bytes, &position)
      {
        let message = isCompressed ? try decompress(body, call) : body
        if message.count > RequestBudget.shortBytes, call.allowance == nil {
          // The message arrived completely while reading was paused, so reserve its memory now.
          call.allowance = requests.hold(message.count)
        }
        call.route.metrics?.receivedMessages.add(1, ordering: .relaxed)
        call.receive(message)
      }
    } catch { refusal = error }
    if refusal == nil, call.allowance == nil, call.input.assembler.isLong, !call.isFinished {
      refusal = reserveBudget(for: call)
    }
    call.recount()
    if let refusal { refuse(call, refusal) }
  }

  /// Fails a call from the transport, rather than from its handler.
  func refuse(_ call: ServerCall, _ status: CallStatus) {
    guard !call.isFinished else { return }
    let isIncomplete = call.isIncomplete
    call.cancel(status)
    if isIncomplete { dropInput(of: call) }
    let isBetweenMessages = call.output.isBetweenMessages
    dropOutput(of: call)
    if isBetweenMessages {
      finish(call, status, [])
    } else {
      count(call, endedWith: status.code)
      reset(stream: call.streamID, NGHTTP2_CANCEL)
    }
  }

  func dropInput(of call: ServerCall) {
    consumeConnection(call.input.unreturned)
    call.input = RequestMessageBuffer(limit: 0)
    call.state.awaitsBudget = false
    call.allowance = nil
    call.recount()
  }

  func dropOutput(of call: ServerCall) {
    if call.state.unsentBytes == 0 { return }
    bufferedBytes -= call.state.unsentBytes
    call.state.unsentBytes = 0
    call.output.removeAll()
  }

  private func decompress(_ body: Bytes, _ call: ServerCall) throws(CallStatus) -> Bytes {
    guard call.state.readsGzip else {
      throw CallStatus(
        .internalError, "grpc: compressed flag set with identity or empty encoding")
    }
    let message = try Gzip.decompress(body, limit: maxMessageBytes)
    // Replace the memory reservation for the compressed message with one for its decompressed size.
    if message.count > max(RequestBudget.shortBytes, body.count) {
      guard let room = requests.take(message.count) else { throw RequestBudget.refusal }
      call.allowance = room
    }
    return message
  }

  /// Delivers the input that was buffered while the call was paused.
  func deliver(_ call: ServerCall) {
    // `isDelivering` prevents re-entry from a handler that pauses and resumes within `onMessage`.
    guard call.session === self, !call.mustHoldBack, !call.state.isDelivering else { return }
    let (held, returned) = call.input.takeHeld()
    if !held.isEmpty {
      var position = 0
      unsafe held.withUnsafeBytes { unsafe take($0, &position, on: call) }
      if call.isFinished { position = held.count }
      let known = min(position, returned)
      consumeStream(call.streamID, known)
      consume(stream: call.streamID, position - known)
      if position < held.count {
        call.input.putBack(held, from: position, returned: returned - known)
      }
      call.state.hasInput = !call.input.isEmpty
      needsFlush()
    }
    if call.state.hasReceivedEnd, !call.input.isHolding, !call.state.isPaused { halfClose(call) }
  }

  func halfClose(_ call: ServerCall) {
    if call.isHalfClosed { return }
    call.state.isHalfClosed = true
    if call.isFinished { return }
    if !call.state.hasInput || call.input.assembler.isBetweenMessages {
      call.halfClose()
    } else {
      refuse(call, CallStatus(.internalError, "unexpected EOF: the last message is cut short"))
    }
  }
}
