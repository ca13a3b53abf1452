import KeelsonMVCC
import KeelsonPrimitives
import KeelsonReplicaCore
import Testing

@testable import KeelsonEtcdAPI

@Suite("a slow request in the log")
struct SlowRequestTests {
  @Test("shows its key, range, limit and revision if it is a read")
  func reads() {
    var read = RangeOperation(KeyRange(Bytes("a\n\"".utf8)))
    #expect(RequestSummary.describe(read) == #"key:"a\n\"""#)
    read = RangeOperation(KeyRange(Bytes("a".utf8), end: Bytes("b".utf8)))
    read.limit = 500
    read.revision = Revision(7)
    #expect(RequestSummary.describe(read) == #"key:"a" range_end:"b" limit:500 revision:7"#)
  }

  @Test("shows what it changes if it is a write, but never a value")
  func writes() {
    func words(_ change: StoreCommand) -> String? { RequestSummary.describe(.store(change)) }
    let key = Bytes("pods/a".utf8)
    var put = PutOperation(key: key, value: Bytes("secret".utf8))
    #expect(words(.put(put)) == #"key:"pods/a" value_size:6"#)
    put.lease = LeaseID(0x1f)
    #expect(words(.put(put)) == #"key:"pods/a" value_size:6 lease:\#(LeaseID(0x1f))"#)
    let range = KeyRange(Bytes("a".utf8), end: Bytes("c".utf8))
    #expect(words(.deleteRange(DeleteRangeOperation(range))) == #"key:"a" range_end:"c""#)
    #expect(words(.compact(Revision(9))) == "revision:9")
    var transaction = TransactionOperation()
    #expect(words(.transaction(transaction)) == "compare:0 success:0 failure:0")
    transaction.success = [.put(put), .put(put)]
    #expect(words(.transaction(transaction)) == #"key:"pods/a" compare:0 success:2 failure:0"#)
    transaction.comparisons = [Comparison(KeyRange(key), .equal, .value(Bytes("secret".utf8)))]
    #expect(words(.transaction(transaction)) == #"key:"pods/a" compare:1 success:2 failure:0"#)
    #expect(words(.revokeLease(LeaseID(1))) == "lease:\(LeaseID(1))")
    #expect(RequestSummary.describe(.memberPeerURLs(MemberID(1), [])) == nil)
  }

  @Test("takes a short line, whatever the keys are")
  func bound() {
    let keys = KeyRange(
      Bytes(repeating: 0xFF, count: 1_000_000), end: Bytes(repeating: 0, count: 1_000_000))
    let words = RequestSummary.describe(RangeOperation(keys))
    #expect(words.utf8.count < 2_000 && words.hasPrefix("key:\"") && words.hasSuffix("…"))
  }

  @Test("has steps that add up, even if the timestamps of two threads are out of order")
  func steps() {
    let steps = APIContext.steps(
      from: 1_000, [(.receive, 1_200), (.queue, 1_150), (.log, 5_000), (.respond, 5_100)])
    #expect(steps.map(\.nanoseconds) == [200, 0, 3_800, 100])
    #expect(steps.map(\.kind) == [.receive, .queue, .log, .respond])
    let slow = SlowRequest(
      path: "/p", remoteAddress: "", nanoseconds: 4_100, steps: steps, logSyncNanoseconds: 0)
    #expect(slow.longest == .log)
    #expect(steps.reduce(0) { $0 + $1.nanoseconds } == slow.nanoseconds)
  }
}
