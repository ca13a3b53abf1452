import Foundation
import KeelsonClient
import KeelsonEtcdProtocol
import KeelsonPrimitives
import Testing

@testable import KeelsonReplication
@testable import KeelsonStoreMigration

@Suite("A migration")
struct MigrationTests {
  private func change(_ keys: UInt8..., valueBytes: Int = 1) -> RevisionChange {
    let value = Bytes(repeating: 0, count: valueBytes)
    return RevisionChange(Revision(2), keys.map { .put(PutRequest([$0], value)) })
  }

  @Test("joins revisions within the server's limits, and never writes a key twice at once")
  func batches() {
    var batch = ChangeBatch(operationsMax: 3)
    // A revision cannot be split, so an empty batch takes any.
    #expect(batch.canAdd(change(1, 2, 3, 4)))

    batch.add(change(1, 2))
    #expect(batch.canAdd(change(3)))
    #expect(!batch.canAdd(change(2)))
    #expect(!batch.canAdd(change(3, 4)))
    #expect(!batch.canAdd(change(3, valueBytes: ReplicationLimits.transactionBytes)))
  }

  @Test(
    "calls stores equal only if keys, values and leases are",
    arguments: [
      ("ab", "c", 1, true), ("a", "bc", 1, false), ("ab", "d", 1, false), ("ab", "c", 2, false),
    ])
  func verdict(key: String, value: String, lease: Int64, isEqual: Bool) {
    func record(_ key: String, _ value: String, _ lease: Int64) -> KeyValue {
      var pair = Mvccpb_KeyValue()
      pair.key = Data(key.utf8)
      pair.value = Data(value.utf8)
      pair.lease = lease
      return KeyValue(pair)
    }
    var verdict = MigrationVerdict()
    verdict.source.add(record("ab", "c", 1))
    verdict.destination.add(record(key, value, lease))
    #expect(verdict.isEqual == isEqual)
    #expect(verdict.text.contains("do not move clients") != isEqual)

    verdict.note(LeaseID(1), "it has another TTL")
    #expect(!verdict.isEqual)
  }
}
