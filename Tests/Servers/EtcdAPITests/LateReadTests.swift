import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonReplicaCore
import SwiftProtobuf
import Testing

@testable import KeelsonEtcdAPI

/// Compares writes whose responses are read after the apply with the responses of immediate reads.
@Suite("The response of a write over many keys")
struct LateReadTests {
  private static let keys = 1_200
  private static let all = KeyRange(Bytes("k".utf8), end: Bytes("l".utf8))

  private static func applyCommand(_ command: Command, _ member: Member) async throws
    -> CommandResult
  {
    try await withCheckedContinuation { continuation in
      member.propose(command) { result, _ in continuation.resume(returning: result) }
    }.get()
  }

  private static func fill(_ member: Member) async throws {
    var transaction = TransactionOperation()
    transaction.success = (0..<keys).map {
      .put(PutOperation(key: Bytes("k/\($0)".utf8), value: Bytes("\($0 * 7_919 % keys)".utf8)))
    }
    _ = try await applyCommand(.store(.transaction(transaction)), member)
  }

  private static var commands: [StoreCommand] {
    var deletion = DeleteRangeOperation(all)
    deletion.returnsPrevious = true
    var sorted = RangeOperation(all)
    (sorted.sortTarget, sorted.sortOrder, sorted.limit) = (.value, .descending, 1_100)
    let put = TransactionOperation.Step.put(PutOperation(key: Bytes("k/1".utf8), value: [1]))
    func transaction(_ steps: [TransactionOperation.Step]) -> StoreCommand {
      var inner = TransactionOperation()
      inner.success = [.range(RangeOperation(KeyRange(Bytes("k/2".utf8))))]
      var transaction = TransactionOperation()
      transaction.comparisons = [Comparison(KeyRange(Bytes("k/1".utf8)), .equal, .version(9))]
      transaction.failure = [.transaction(inner)] + steps
      return .transaction(transaction)
    }
    let range = TransactionOperation.Step.range(RangeOperation(all))
    return [
      .deleteRange(deletion), transaction([range, .range(sorted), put, range]),
      transaction([.range(sorted), .deleteRange(deletion), range]),
      transaction([put, range, .deleteRange(deletion), put, range]),
    ]
  }

  private static func text(_ result: CommandResult) -> [Bytes] {
    let header = ResponseHeader(revision: .zero)
    func encoded(_ result: some EncodedResult) -> Bytes {
      Bytes.message(count: result.length(header)) { result.append(header, to: &$0) }
    }
    switch result {
    case .store(.deleteRange(let deletion)):
      return [encoded(deletion), Bytes("\(deletion.revision)".utf8)]
    case .store(.transaction(let transaction)):
      return [encoded(transaction), Bytes("\(transaction.revision)".utf8)]
    default: return []
    }
  }

  @Test("equals that of an immediate read, whatever is written meanwhile")
  func equality() async throws {
    for (number, command) in Self.commands.enumerated() {
      let (plain, late) = (try await AuthServer(), try await AuthServer())
      try await Self.fill(plain.member)
      try await Self.fill(late.member)
      let expected = Self.text(try await Self.applyCommand(.store(command), plain.member))
      let reads = try #require(try LateReads(of: .store(command), in: late.member.store))
      let result = try await Self.applyCommand(reads.command, late.member)
      // Overwrites the keys that the command deleted or wrote, which materializes the tombstones.
      try await Self.fill(late.member)
      #expect(
        Self.text(try reads.complete(result, from: late.member.store)) == expected, "\(number)")
      #expect(!expected.isEmpty && expected[0].count > 10_000)
      await plain.stop()
      await late.stop()
    }
  }

  /// A transaction that puts keys from `k/9` on and deletes those before, between reads of all kinds.
  private static func random(_ n: inout SplitMix64, _ revision: Revision) -> StoreCommand {
    func steps(_ n: inout SplitMix64, depth: Int) -> [TransactionOperation.Step] {
      (0..<n.next(below: 4)).map { _ in
        switch n.next(below: depth == 0 ? 7 : 6) {
        case 0: return .put(PutOperation(key: Bytes("k/9\(n.next(below: 900))".utf8), value: [7]))
        case 1, 2:
          var deletion = DeleteRangeOperation(KeyRange(Bytes("k".utf8), end: Bytes("k/9".utf8)))
          deletion.returnsPrevious = n.next(below: 3) > 0
          return .deleteRange(deletion)
        case 6:
          var inner = TransactionOperation()
          inner.success = steps(&n, depth: 1)
          return .transaction(inner)
        default:
          var range = RangeOperation(all)
          range.sortOrder = [.none, .ascending, .descending][n.next(below: 3)]
          range.sortTarget = [.key, .version, .create, .mod, .value][n.next(below: 5)]
          range.limit = [0, 0, 5, 1_001, 1_100, 5_000][n.next(below: 6)]
          (range.keysOnly, range.countOnly) = (n.next(below: 3) == 0, n.next(below: 6) == 0)
          if n.next(below: 4) == 0 { range.minModRevision = revision }
          if n.next(below: 8) == 0 { range.revision = revision }
          return .range(range)
        }
      }
    }
    var transaction = TransactionOperation()
    transaction.comparisons = [
      Comparison(KeyRange(Bytes("k/1".utf8)), .less, .version(Int64(n.next(below: 9))))
    ]
    (transaction.success, transaction.failure) = (steps(&n, depth: 0), steps(&n, depth: 0))
    return .transaction(transaction)
  }

  @Test("does so for transactions of all kinds, although keys change before and after them")
  func equalityOfRandomOnes() async throws {
    var n = SplitMix64(seed: 11)
    let (plain, late) = (try await AuthServer(), try await AuthServer())
    func change() async throws {
      let key = Bytes("k/\(n.next(below: Self.keys))".utf8)
      let put = Command.store(.put(PutOperation(key: key, value: [UInt8(n.next(below: 256))])))
      for server in [plain, late] { _ = try await Self.applyCommand(put, server.member) }
    }
    var lateOnes = 0
    for round in 0..<60 {
      if round % 2 == 0 { for server in [plain, late] { try await Self.fill(server.member) } }
      let store = late.member.store
      let command = Command.store(Self.random(&n, store.currentRevision))
      let reads = try LateReads(of: command, in: store)
      try await change()
      let expected = Self.text(try await Self.applyCommand(command, plain.member))
      var result = try await Self.applyCommand(reads?.command ?? command, late.member)
      try await change()
      if let reads {
        lateOnes += 1
        result = try reads.complete(result, from: store)
      }
      #expect(Self.text(result) == expected, "round \(round): \(command)")
    }
    #expect(lateOnes > 15)
    for server in [plain, late] { await server.stop() }
  }

  @Test("is read only for the client: the log entry makes members only count")
  func log() async throws {
    let server = try await AuthServer()
    try await Self.fill(server.member)
    let store = server.member.store
    for command in Self.commands.dropLast() {
      let reads = try #require(try LateReads(of: .store(command), in: store))
      guard case .store(.transaction(let counted)) = reads.command else {
        Issue.record("\(reads.command)")
        continue
      }
      #expect(store.keysRead(by: counted, atMost: 100_000) < 10)
    }
    var short = DeleteRangeOperation(KeyRange(Bytes("k/1".utf8)))
    short.returnsPrevious = true
    #expect(try LateReads(of: .store(.deleteRange(short)), in: store) == nil)
    await server.stop()
  }

  @Test("arrives complete over the network")
  func api() async throws {
    let server = try await AuthServer()
    try await Self.fill(server.member)
    let transactions = server.member.store.statistics.transactions
    let request = Etcdserverpb_DeleteRangeRequest.with {
      ($0.key, $0.rangeEnd, $0.prevKv) = (Data("k".utf8), Data("l".utf8), true)
    }
    let reply = try Etcdserverpb_DeleteRangeResponse(
      serializedBytes: try await server.connection.unary(
        "/etcdserverpb.KV/DeleteRange", message: try request.serializedBytes()))
    #expect(reply.deleted == Self.keys && reply.header.revision == 3)
    #expect(reply.prevKvs.count == Self.keys && reply.prevKvs.allSatisfy { !$0.value.isEmpty })
    // Only a transaction can count and delete.
    #expect(server.member.store.statistics.transactions == transactions + 1)
    await server.stop()
  }

  @Test("is lost once it is compacted, unless nothing was written since the read was planned")
  func compacted() async throws {
    let server = try await AuthServer()
    let store = server.member.store
    for isQuiet in [true, false] {
      try await Self.fill(server.member)
      let reads = try #require(try LateReads(of: .store(Self.commands[0]), in: store))
      if !isQuiet {
        let put = PutOperation(key: Bytes("a".utf8), value: [])
        _ = try await Self.applyCommand(.store(.put(put)), server.member)
      }
      let result = try await Self.applyCommand(reads.command, server.member)
      _ = try await Self.applyCommand(.store(.compact(store.currentRevision)), server.member)
      if isQuiet {
        #expect(Self.text(try reads.complete(result, from: store))[0].count > 10_000)
      } else {
        #expect(throws: StoreError.compacted) { try reads.complete(result, from: store) }
      }
    }
    await server.stop()
  }
}
