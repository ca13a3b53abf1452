internal import NIOCore
internal import Primitives

/// Requests that have not arrived whole: long ones need room in the server's budget, and short ones are bounded together.
extension HTTP2ServerSession {
  /// Bytes of short ones that need no room, and those for which a connection takes room at once.
  private static let freeBytes = 65_536
  private static let portionBytes = 1_048_576

  /// Asks for room for the message that a call has begun to send, which waits if there is none.
  /// - Returns: why it must be refused.
  func askForRoom(for call: ServerCall) -> CallStatus? {
    let mailbox = mailbox
    let length = call.input.assembler.length
    let allowance = requests.ask(for: length, from: ObjectIdentifier(self)) { [weak call] in
      guard let call else { return }
      mailbox.execute { call.session?.takeRoom(for: call) }
    }
    guard let allowance else { return RequestBudget.refusal }
    call.allowance = allowance
    call.state.awaitsRoom = allowance.isWaiting
    return nil
  }

  /// Reads a message for which there is room now.
  private func takeRoom(for call: ServerCall) {
    guard call.state.awaitsRoom else { return }
    call.state.awaitsRoom = false
    call.allowance?.isWaiting = false
    deliver(call)
  }

  /// Holds the short ones to their bounds; long ones have room of their own.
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
    for exchange in openExchanges where exchange.countedBytes > 0 { exchange.refuseForOthers() }
    shortRequests = []
  }

  /// Refuses what the client does not go on sending, because others wait for its room.
  func endStalledRequests() {
    let instant = now()
    // Also what is left unread because the client does not take its answers, but not what the handler has yet to read.
    for call in openCalls where !call.isFinished && call.isIncomplete {
      if call.state.awaitsRoom || call.state.isPaused { continue }
      if call.allowance?.hasStalled(at: call.input.assembler.heldBytes, instant) == true {
        refuse(call, RequestBudget.refusal)
      }
    }
    for exchange in openExchanges { exchange.endIfStalled(instant) }
    if shortRequests.first?.hasStalled(at: assembledBytes, instant) == true {
      refuseShortRequests()
    }
  }
}
