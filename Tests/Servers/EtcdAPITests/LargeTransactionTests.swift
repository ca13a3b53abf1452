import KeelsonHTTPTransport
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonEtcdAPI

@Suite("Checks of large transactions")
struct LargeTransactionTests {
  @Test("a transaction of very many nested deletions and puts is checked in time")
  func manyDeletions() throws {
    func leaf(_ number: Int) -> TransactionOperation {
      var operation = TransactionOperation()
      for step in 0..<24 {
        let key = Bytes("\(number)/\(step)".utf8)
        if step % 2 == 0 {
          operation.success.append(.put(PutOperation(key: key, value: [])))
        } else {
          operation.success.append(.deleteRange(DeleteRangeOperation(KeyRange(key))))
        }
      }
      return operation
    }
    var whole = TransactionOperation()
    for outer in 0..<24 {
      var middle = TransactionOperation()
      for inner in 0..<24 { middle.success.append(.transaction(leaf(outer * 24 + inner))) }
      whole.success.append(.transaction(middle))
    }
    let seconds = try cpuSeconds { try whole.check(limit: 128) }
    #expect(seconds < 20)
    whole.success.append(.put(PutOperation(key: Bytes("7/1".utf8), value: [])))
    #expect(throws: CallStatus.duplicateKey) { try whole.check(limit: 128) }
  }

  @Test("a batch writes distinct single keys, which are all audited")
  func batches() throws {
    func put(_ number: Int) -> Bytes {
      [0x12, 6, 0x12, 4, 0x0A, 2, UInt8(number >> 8), UInt8(number & 255)]
    }
    let many = (0..<300).flatMap(put)
    #expect(try TransactionOperation(batch: many).success.count == 300)
    let names = CallNames(KVService.batchPath, many, operationsMax: 128)
    #expect(names.events.flatMap(\.uses).count == 300)

    let deletion: Bytes = [0x12, 6, 0x1A, 4, 0x0A, 2, 0, 0]
    #expect(try TransactionOperation(batch: deletion + put(0)).success.count == 2)
    for steps in [deletion + put(0) + put(0), deletion + put(1) + put(0), put(0) + deletion] {
      #expect(throws: CallStatus.self) { try TransactionOperation(batch: steps) }
    }

    let nested: Bytes = [0x12, 2, 0x22, 0]
    let rangeDeletion: Bytes = [0x12, 8, 0x1A, 6, 0x0A, 1, 1, 0x12, 1, 2]
    let putOnFailure: Bytes = [0x1A, 5, 0x12, 3, 0x0A, 1, 2]
    let tooMany = (1...BatchLimits.operationsMax).flatMap(put)
    for rest in [put(0), nested, rangeDeletion, putOnFailure, tooMany] {
      let status = #expect(throws: CallStatus.self) {
        try TransactionOperation(batch: put(0) + rest)
      }
      #expect(status?.code == .invalidArgument)
    }
  }

  @Test("a transaction that is refused for its length costs an audit log nothing")
  func auditedLength() {
    // As many conditions as fit into a request, and puts of another key than theirs.
    let condition: Bytes = [0x0A, 3, 0x1A, 1, 1]
    let put: Bytes = [0x12, 5, 0x12, 3, 0x0A, 1, 2]
    func names(_ count: Int) -> CallNames {
      CallNames(
        "/etcdserverpb.KV/Txn",
        Bytes([condition, put].map { repeatElement($0, count: count).joined() }.joined()),
        operationsMax: 128)
    }
    #expect(names(128).events.flatMap(\.uses).count == 128)
    var count = -1
    let seconds = cpuSeconds { count = names(120_000).events.flatMap(\.uses).count }
    #expect(count == 0 && seconds < 10)
  }
}
