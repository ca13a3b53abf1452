internal import CKeelsonNGHTTP2
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import Synchronization

extension HTTP2ServerSession {
  func submitHeaders(_ call: ServerCall, _ extra: Headers) {
    call.state.hasSentHeaders = true
    let constant =
      call.state.compressesResponses
      ? ConstantHeaders.compressedResponse : ConstantHeaders.grpcResponse
    var block = HeaderBlock.constant(constant)
    if !extra.isEmpty {
      var fields: Headers = [(":status", "200"), ("content-type", "application/grpc")]
      if call.state.compressesResponses { fields.append("grpc-encoding", "gzip") }
      fields.append(extra)
      block = .fields(fields)
    }
    _ = submitHeaders(stream: call.streamID, block, hasBody: true)
  }

  /// Returns whether a message of this size is compressed. Compression blocks the event loop for up to 20 µs per KiB,
  /// so large messages are sent uncompressed, which gRPC allows per message.
  func compresses(_ count: Int, on call: ServerCall) -> Bool {
    call.state.compressesResponses && count <= TransportLimits.wholeResponseBytes
  }

  /// Sends a message. With `isLast`, the call ends with OK.
  func send(_ message: Bytes, on call: ServerCall, isLast: Bool = false) {
    if !call.state.hasSentHeaders { submitHeaders(call, []) }
    let isCompressed = compresses(message.count, on: call)
    let body = isCompressed ? Gzip.compress(message) : message
    bufferedBytes += body.count + SendQueue.prefixBytes
    call.state.unsentBytes += body.count + SendQueue.prefixBytes
    call.output.append(body, isCompressed ? .gzip : .identity)
    call.route.metrics?.sentMessages.add(1, ordering: .relaxed)
    if isLast { noteSuccess(of: call) }
    scheduleSend(call)
  }

  /// Sends a lazily encoded message. With `isLast` the call ends with OK.
  ///
  /// Its full size counts as buffered, so that a client that does not read cannot accumulate many of them.
  func send(_ source: any StreamedMessage, on call: ServerCall, isLast: Bool) {
    if !call.state.hasSentHeaders { submitHeaders(call, []) }
    bufferedBytes += source.count + SendQueue.prefixBytes
    call.state.unsentBytes += source.count + SendQueue.prefixBytes
    call.output.append(source)
    call.route.metrics?.sentMessages.add(1, ordering: .relaxed)
    if isLast { noteSuccess(of: call) }
    scheduleSend(call)
  }

  private func noteSuccess(of call: ServerCall) {
    count(call, endedWith: .ok)
    call.state.isFinished = true
    call.state.endsWithTrailers = true
    if call.allowance != nil { call.allowance = nil }
    call.releaseHandlers()
  }

  func finish(_ call: ServerCall, _ status: CallStatus, _ trailers: Headers) {
    count(call, endedWith: status.code)
    if status.code == .unavailable, status == .sentAway { hasRefusedRequest = true }
    let isPlain = status.code == .ok && status.message.isEmpty && trailers.isEmpty
    if call.state.hasSentHeaders {
      if !isPlain { call.trailers = .grpcTrailers(status, trailers) }
      call.state.endsWithTrailers = true
      scheduleSend(call)
    } else {
      var fields: Headers = [(":status", "200"), ("content-type", "application/grpc")]
      fields.append(.grpcTrailers(status, trailers))
      call.state.hasSentHeaders = true
      _ = submitHeaders(stream: call.streamID, .fields(fields), hasBody: false)
    }
  }

  private func scheduleSend(_ call: ServerCall) {
    if call.state.isDeferred {
      call.state.isDeferred = false
      resume(stream: call.streamID)
    } else {
      needsFlush()
    }
  }
}
