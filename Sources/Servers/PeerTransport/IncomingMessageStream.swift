internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore
internal import KeelsonTelemetry
internal import Synchronization

/// An inbound stream of frames from a peer. Messages go to the peer handler, and responses to calls are batched into
/// frames.
///
/// `@unchecked Sendable`: a mutex guards `replies`. All other state is confined to the call's event loop.
final class IncomingMessageStream: @unchecked Sendable {
  private struct Replies {
    var items: [PeerItem] = []
    var isFlushDue = false
    /// The number of requests without a response yet.
    var open = 0
  }

  private let call: ServerCall
  private var peer: PeerIntroduction
  private let to: MemberID
  private let peerHandler: any PeerHandler
  private let counters: PeerCounters
  private let replies = Mutex(Replies())

  init(
    _ call: ServerCall, from peer: PeerIntroduction, to: MemberID,
    peerHandler: any PeerHandler, counters: PeerCounters
  ) {
    self.call = call
    self.peer = peer
    self.to = to
    self.peerHandler = peerHandler
    self.counters = counters
  }

  func begin() {
    call.setMessageLimit(bytes: PeerDirectory.messageBytesMax)
    call.sendHeaders()
    call.onMessage = { self.take($0) }
    call.onHalfClose = { self.call.finish() }
    call.onWritable = { self.flush() }
    call.onEnd = {
      if self.counters.presence.note(.incomingStreamEnded) {
        self.peerHandler.down(self.peer.member)
      }
    }
  }

  private func take(_ frame: Bytes) {
    call.assertInEventLoop()
    counters.receivedBytes.add(frame.count)
    counters.presence.note(.frameArrived)
    let items: [PeerItem]
    let introduction: PeerIntroduction?
    do throws(DecodingError) {
      items = try PeerFrame.decode(frame, from: peer.member, peer.instance, to: to)
      introduction = try items.first?.introduction(of: peer.member)
    } catch {
      counters.receiveFailures.add()
      call.finish(CallStatus(.invalidArgument, "a frame cannot be read"))
      return
    }
    if let introduction { peer = introduction }
    let verdict = introduction == nil ? peerHandler.verdict(on: peer) : peerHandler.admit(peer)
    var messages: [Message] = []
    messages.reserveCapacity(items.count)
    for item in items {
      switch item {
      case .message(let message): if verdict.allows(message) { messages.append(message) }
      case .request(let number, let method, let payload):
        if !verdict.isRefusal { serve(number, method, payload) }
      case .reply:
        counters.receiveFailures.add()
        call.finish(CallStatus(.invalidArgument, "unexpected response on a request stream"))
        return
      }
    }
    if !messages.isEmpty { peerHandler.receive(messages) }
    if let refusal = PeerRefusal(verdict, of: peer.member) {
      call.finish(CallStatus(.failedPrecondition, refusal.message))
    }
  }

  private func serve(_ number: UInt64, _ method: PeerMethod, _ payload: Bytes) {
    let hasRoom = replies.withLock { replies in
      replies.open += 1
      return replies.open <= PeerLimits.peerCalls
    }
    if method == .ping { return reply(number, .success(payload)) }
    guard hasRoom else {
      return reply(
        number, .failure(PeerRefusal(.unavailable, "too many calls are pending")))
    }
    guard peerHandler.counts(peer.instance, of: peer.member) else {
      return reply(
        number,
        .failure(PeerRefusal(.forbidden, "the cluster knows another data directory of this member"))
      )
    }
    peerHandler.serve(method, from: peer.member, payload) { result in self.reply(number, result) }
  }

  /// Queues a response. Thread-safe.
  private func reply(_ number: UInt64, _ result: Result<Bytes, PeerRefusal>) {
    let isFlushNeeded = replies.withLock { replies in
      replies.open -= 1
      replies.items.append(.reply(number: number, result))
      if replies.isFlushDue { return false }
      replies.isFlushDue = true
      return true
    }
    if isFlushNeeded { call.execute { self.flush() } }
  }

  private func flush() {
    call.assertInEventLoop()
    // `onWritable` flushes again when the stream has capacity.
    guard !call.isFinished, call.isWritable else { return }
    let items = replies.withLock { replies in
      replies.isFlushDue = false
      defer { replies.items = [] }
      return replies.items
    }
    if items.isEmpty { return }
    let frame = PeerFrame.encode(items)
    counters.sentBytes.add(frame.count)
    call.send(frame)
  }
}
