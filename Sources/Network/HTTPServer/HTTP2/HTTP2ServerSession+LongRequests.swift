internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore

/// Bounds the memory of incomplete requests. Each large request needs its own reservation in the server's memory
/// budget, and a connection's small requests share reservations.
extension HTTP2ServerSession {
  /// The number of bytes of small requests that a connection may buffer without reserving memory, and the size of each
  /// further reservation.
  private static let freeBytes = 65_536
  private static let portionBytes = 1_048_576

  /// Reserves memory for the message that a call is receiving, pausing the call if none is available.
  /// - Returns: the status if the call must be rejected.
  func reserveBudget(for call: ServerCall) -> CallStatus? {
    let mailbox = mailbox
    let length = call.input.assembler.length
    let allowance = requests.reserve(for: length, from: ObjectIdentifier(self)) { [weak call] in
      guard let call else { return }
      mailbox.execute { call.session?.budgetDecided(for: call) }
    }
    guard let allowance else { return RequestBudget.refusal }
    call.allowance = allowance
    call.state.awaitsBudget = allowance.isWaiting
    return nil
  }

  /// Resumes a call whose memory reservation has been granted, or rejects one that has waited in vain.
  private func budgetDecided(for call: ServerCall) {
    guard call.state.awaitsBudget else { return }
    call.state.awaitsBudget = false
    call.allowance?.isWaiting = false
    if call.allowance?.isGranted == false {
      refuse(call, RequestBudget.refusal)
      return needsFlush()
    }
    deliver(call)
  }

  /// Adjusts the memory reserved for the connection's small incomplete requests, and rejects them if no more is
  /// available.
  func boundShortRequests() {
    let bytes = max(0, assembledBytes - Self.freeBytes)
    let portions = (bytes + Self.portionBytes - 1) / Self.portionBytes
    if shortRequests.count > portions { shortRequests.removeLast(shortRequests.count - portions) }
    if assembledBytes > TransportLimits.assembledRequestBytes { return refuseShortRequests() }
    while shortRequests.count < portions {
      guard let room = requests.take(Self.portionBytes) else { return refuseShortRequests() }
      shortRequests.append(room)
    }
  }

  private func refuseShortRequests() {
    for call in openCalls where call.countedBytes > 0 { refuse(call, RequestBudget.refusal) }
    for exchange in openExchanges where exchange.countedBytes > 0 { exchange.rejectAsOverloaded() }
    shortRequests = []
  }

  /// Rejects stalled uploads, because other requests are waiting for the memory that they have reserved.
  func endStalledRequests() {
    let instant = now()
    // Stalled calls include those blocked because the client does not read its responses, but not those that the server
    // has paused.
    for call in openCalls where !call.isFinished && call.isIncomplete {
      if call.state.awaitsBudget || call.state.isPaused { continue }
      if call.allowance?.hasStalled(at: call.input.assembler.body.count, instant) == true {
        refuse(call, RequestBudget.refusal)
      }
    }
    for exchange in openExchanges { exchange.endIfStalled(instant) }
    if shortRequests.first?.hasStalled(at: assembledBytes, instant) == true {
      refuseShortRequests()
    }
  }
}
