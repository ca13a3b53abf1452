internal import KeelsonHTTPTransport
internal import KeelsonPrimitives

/// The inbound buffer of one call.
struct RequestMessageBuffer {
  var assembler: MessageAssembler
  /// Bytes received while the handler was not reading, bounded by the stream's flow-control window.
  private var held: Bytes = []
  /// The number of buffered bytes that were already credited to the connection's flow-control window.
  private var returned = 0

  init(limit: Int) { assembler = MessageAssembler(limit: limit) }

  var isHolding: Bool { !held.isEmpty }
  /// The number of buffered bytes that still count against the connection's flow-control window.
  var unreturned: Int { held.count - returned }

  /// Buffers bytes. `isReturned` is whether they were already credited to the connection's flow-control window.
  mutating func hold(_ bytes: UnsafeRawBufferPointer, isReturned: Bool) {
    unsafe held.append(contentsOf: bytes)
    if isReturned { returned += bytes.count }
  }

  /// Removes and returns the buffered bytes, with the count already credited to the connection's flow-control window.
  mutating func takeHeld() -> (bytes: Bytes, returned: Int) {
    defer { (held, returned) = ([], 0) }
    return (held, returned)
  }

  var isEmpty: Bool { held.isEmpty && assembler.isBetweenMessages }

  /// Puts undelivered bytes back at the front of the buffer.
  mutating func putBack(_ bytes: Bytes, from position: Int, returned count: Int) {
    held = Bytes(bytes[position...]) + held
    returned += count
  }
}

extension ServerCall {
  /// Whether delivery of request messages to the call's handler is paused.
  var mustHoldBack: Bool {
    !isFinished && (state.isPaused || state.isStarved || state.awaitsBudget)
  }

  /// Whether newly arriving bytes must be buffered.
  var mustHold: Bool {
    mustHoldBack || (!isFinished && state.hasInput && input.isHolding)
  }
}

extension MessageAssembler {
  /// Whether the current message is large enough to need a reservation in the server's memory budget for requests.
  var isLong: Bool { hasLength && length > RequestBudget.shortBytes }
}
