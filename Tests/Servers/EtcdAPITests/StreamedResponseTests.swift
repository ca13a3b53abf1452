import KeelsonMemory
import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonEtcdAPI
@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport
@testable import KeelsonMVCC

@Suite("a response that is written in chunks")
struct StreamedResponseTests {
  private func records(_ n: inout SplitMix64) -> [Record] {
    let largest = [0, 10, 300, 40_000][Int.random(in: 0..<4, using: &n)]
    var records: [Record] = []
    for number in 0..<Int.random(in: 0...40, using: &n) {
      records.append(
        Record.make(
          revision: SubRevision(main: Revision(Int64(number + 2)), sub: 0),
          createRevision: Revision(1), version: Int64(number + 1),
          lease: LeaseID(Int64.random(in: 0...1, using: &n) * 7), key: n.bytes(upTo: 40) + [1],
          value: n.bytes(upTo: largest), previous: nil))
    }
    return records
  }

  private func range(_ n: inout SplitMix64) -> RangeResult {
    RangeResult(
      records: records(&n), count: Int64.random(in: 0...1_000_000, using: &n), more: n.flag(),
      revision: Revision(99), keysOnly: n.flag())
  }

  private func transaction(_ n: inout SplitMix64, depth: Int = 0) -> TransactionResult {
    var steps: [TransactionResult.Step] = []
    for _ in 0..<Int.random(in: 0...4, using: &n) {
      switch Int.random(in: 0..<(depth < 2 ? 4 : 3), using: &n) {
      case 0: steps.append(.range(range(&n)))
      case 1: steps.append(.put(PutResult(previous: records(&n).first, revision: Revision(99))))
      case 2:
        steps.append(
          .deleteRange(
            DeleteRangeResult(deleted: 7, previous: records(&n), revision: Revision(99))))
      default: steps.append(.transaction(transaction(&n, depth: depth + 1)))
      }
    }
    return TransactionResult(succeeded: n.flag(), steps: steps, revision: Revision(99))
  }

  @Test("equals the one that is written at once, however it is split")
  func equality() {
    for seed in 0..<UInt64(TestSettings.size(20, long: 60)) {
      var n = SplitMix64(seed: seed)
      expectEquality(range(&n), &n, "range, seed \(seed)")
      expectEquality(transaction(&n), &n, "transaction, seed \(seed)")
    }
  }

  private func expectEquality(
    _ result: some EncodedResult, _ n: inout SplitMix64, _ comment: Comment
  ) {
    let header = ResponseHeader(cluster: 7, member: .max, revision: 99, term: 3)
    let expected = Bytes.message(count: result.length(header)) { result.append(header, to: &$0) }
    expectPieces(
      of: StreamedResponse(result, header: header) { _, _ in false }, expected, &n, comment)
  }

  private func expectPieces(
    of reply: some StreamedMessage, _ expected: Bytes, _ n: inout SplitMix64, _ comment: Comment
  ) {
    #expect(reply.count == expected.count, comment)
    let largest = [3, 1_000, 100_000][Int.random(in: 0..<3, using: &n)]
    var bytes: Bytes = []
    while bytes.count < expected.count {
      let piece = min(Int.random(in: 1...largest, using: &n), expected.count - bytes.count)
      bytes += Bytes.message(count: piece) { reply.read(into: &$0) }
    }
    #expect(bytes == expected, comment)
  }

  @Test("equals the response of a watch that is written at once")
  func events() {
    for seed in 0..<UInt64(TestSettings.size(25, long: 100)) {
      var n = SplitMix64(seed: seed)
      let events = records(&n).map { record in
        let tombstone = Record.makeTombstone(
          revision: record.revision, key: record.key, previous: nil)
        return WatchEvent(
          record: n.flag() ? record : tombstone, previous: n.flag() ? records(&n).first : nil)
      }
      let head: Bytes = [1, 2, 3]
      var expected = ByteWriter(appendingTo: head)
      for event in events {
        expected.appendLengthDelimited(11, length: event.encodedByteCount)
        event.append(to: &expected)
      }
      let length = StreamedEvents.length(of: events)
      let message = StreamedEvents(events, head: head, length: length) { _, _ in false }
      expectPieces(of: message, expected.bytes, &n, "events, seed \(seed)")
    }
  }

  @Test("holds the memory reservation for its records as long as it exists")
  func memory() {
    weak var memory: MemoryShare?
    func make() -> StreamedResponse {
      var n = SplitMix64(seed: 1)
      var result = range(&n)
      result.memory = MemoryShare(of: MemoryBudget(capacity: .max))
      memory = result.memory
      let inner = TransactionResult(succeeded: true, steps: [.range(result)], revision: .zero)
      let outer = TransactionResult(succeeded: true, steps: [.transaction(inner)], revision: .zero)
      return StreamedResponse(outer, header: ResponseHeader(revision: .zero)) { _, _ in false }
    }
    var reply: StreamedResponse? = make()
    #expect(memory != nil && reply != nil)
    reply = nil
    #expect(memory == nil)
  }

  @Test("frees a large amount of unread data on another thread")
  func release() {
    let runs = Mutex(0)
    for count in [10, 10_000] {
      let record = Record.make(
        revision: SubRevision(main: Revision(2), sub: 0), createRevision: Revision(2), version: 1,
        lease: .none, key: [1], value: [2], previous: nil)
      let result = RangeResult(records: Array(repeating: record, count: count))
      var reply: StreamedResponse? = StreamedResponse(
        result, header: ResponseHeader(revision: Revision(2))
      ) { records, body in
        #expect(records > 9_000)
        runs.withLock { $0 += 1 }
        body()
        return true
      }
      _ = Bytes.message(count: 8) { reply?.read(into: &$0) }
      reply = nil
    }
    #expect(runs.withLock { $0 } == 1)
  }
}
