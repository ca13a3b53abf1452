import KeelsonMember
import KeelsonPrimitives
import KeelsonRaft
import Testing

@testable import KeelsonPeerTransport

@Suite("A peer's send queue")
struct PeerSendQueueTests {
  static func append(_ bytes: Int) -> Message {
    let entry = LogEntry(
      index: LogIndex(1), term: Term(1), kind: .command, payload: Bytes(repeating: 0, count: bytes))
    return Message(
      from: MemberID(1), to: MemberID(2), term: Term(1),
      content: .append(AppendRequest(previous: .zero, entries: [entry], commit: .zero)))
  }

  /// Whether there was room for an append of that many bytes.
  static func put(_ bytes: Int, into queue: inout PeerSendQueue) -> Bool {
    queue.append(append(bytes))
  }

  static func sendRequest(
    _ method: PeerMethod, _ payload: Bytes, _ deadline: ContinuousClock.Instant,
    _ queue: inout PeerSendQueue
  ) -> Bool {
    queue.append(method, payload, deadline: deadline) { _ in }
  }

  @Test("an item that does not fit is rejected, except for one large item")
  func bound() {
    var queue = PeerSendQueue(limitBytes: 1_000)
    for _ in 0..<2 {
      for count in [10, 5_000, 10] { #expect(Self.put(count, into: &queue)) }
      #expect(!Self.put(5_000, into: &queue))
      let taken = queue.take(upTo: 10_000)
      #expect(taken.count == 3)
      #expect(queue.byteCount == 0)
    }
    #expect(Self.put(400, into: &queue))
    #expect(Self.put(400, into: &queue))
    #expect(!Self.put(400, into: &queue))
  }

  @Test("a frame batches the items that fit, in order, and a ping overtakes it")
  func frames() {
    var queue = PeerSendQueue(limitBytes: 10_000)
    for count in [100, 200, 3_000] { #expect(Self.put(count, into: &queue)) }
    queue.prependPing(deadline: .now + .seconds(1)) { _ in }
    let first = queue.take(upTo: 1_000)
    guard case .request(_, .ping, _)? = first.first else {
      Issue.record("no ping at the front of \(first.count) items")
      return
    }
    #expect(first.count == 3)
    let rest = queue.take(upTo: 1_000)
    #expect(rest.count == 1)
    #expect(queue.isEmpty)
  }

  @Test("a request that has timed out is not sent")
  func expiry() {
    var queue = PeerSendQueue(limitBytes: 10_000)
    let now = ContinuousClock.Instant.now
    #expect(Self.sendRequest(.proposeInTerm, [1], now + .seconds(1), &queue))
    #expect(Self.sendRequest(.leases, [2], now + .seconds(9), &queue))
    let expired = queue.removeCalls(before: now + .seconds(2))
    #expect(expired.count == 1)
    let items = queue.take(upTo: 1_000)
    #expect(items == [.request(number: 2, .leases, [2])])
    #expect(queue.byteCount == 0)
  }

  @Test("when the connection breaks, only unsent requests are known to be undelivered")
  func loss() {
    var queue = PeerSendQueue(limitBytes: 10_000)
    let deadline = ContinuousClock.Instant.now + .seconds(1)
    #expect(Self.sendRequest(.proposeInTerm, [1], deadline, &queue))
    let rest = queue.take(upTo: 1_000)
    #expect(rest.count == 1)
    #expect(Self.sendRequest(.proposeInTerm, [2], deadline, &queue))
    #expect(Self.put(10, into: &queue))
    let dropped = queue.removeAll()
    #expect(dropped.calls.map(\.isSent) == [true, false])
    #expect(dropped.messages == 1)
    #expect(queue.isEmpty && queue.byteCount == 0)
  }
}
