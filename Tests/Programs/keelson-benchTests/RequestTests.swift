import Foundation
import KeelsonEtcdProtocol
import KeelsonPrimitives
import SwiftProtobuf
import KeelsonTestSupport
import Testing

@testable import keelson_bench

@Suite("Requests and responses of the loads", .release)
struct RequestTests {
  private let key = Bytes("/registry/pods/a".utf8)
  private let value = Bytes("value".utf8)

  private func compare(at revision: Int64) -> Etcdserverpb_Compare {
    .with {
      $0.result = .equal
      $0.target = .mod
      $0.key = Data(key)
      $0.modRevision = revision
    }
  }

  @Test("hand-encoded requests decode as the generated messages")
  func equalToGenerated() throws {
    let put = try Etcdserverpb_PutRequest(serializedBytes: Requests.put(key, value))
    #expect(put.key == Data(key) && put.value == Data(value))
    let range = try Etcdserverpb_RangeRequest(
      serializedBytes: Requests.range(
        key, end: [1], isSerializable: true, countOnly: true))
    #expect(range.key == Data(key) && range.rangeEnd == Data([1]))
    #expect(range.serializable && range.countOnly)
    let update = try Etcdserverpb_TxnRequest(
      serializedBytes: Requests.write(key, value, at: 12))
    #expect(update.compare == [compare(at: 12)])
    #expect(update.success.map(\.requestPut.value) == [Data(value)])
    #expect(update.failure.map(\.requestRange.key) == [Data(key)])
    let create = try Etcdserverpb_TxnRequest(serializedBytes: Requests.write(key, value, at: 0))
    #expect(create.compare == [compare(at: 0)] && create.failure.isEmpty)
    let watch = try Etcdserverpb_WatchRequest(serializedBytes: Requests.watch(key, end: [2]))
    #expect(watch.createRequest.key == Data(key) && watch.createRequest.rangeEnd == Data([2]))
    let lease = try Etcdserverpb_LeaseGrantRequest(
      serializedBytes: Requests.leaseGrant(seconds: 600))
    #expect(lease.ttl == 600 && lease.id == 0)
  }

  @Test("a key space's puts differ only in their keys")
  func keySpace() throws {
    let keys = KeySpace("x", count: 100, valueBytes: 300)
    for number in [0, 7, 99] {
      let put = try Etcdserverpb_PutRequest(
        serializedBytes: keys.put(number, template: keys.putTemplate))
      #expect(put.key == Data(keys.key(number)) && put.value == Data(keys.value))
      #expect(put.key == Data("/registry/x/000000\(number < 10 ? "0" : "")\(number)".utf8))
    }
  }

  @Test("responses are decoded as far as the loads need them")
  func responses() throws {
    let response = Etcdserverpb_RangeResponse.with {
      $0.header.clusterID = .max
      $0.header.revision = 41
      $0.count = 2
      $0.kvs = [.with { $0.key = Data(key) }, .with { $0.key = Data(value) }]
    }
    let bytes: Bytes = try response.serializedBytes()
    #expect(Responses.revision(bytes) == 41)
    #expect(Responses.number(4, bytes) == 2)
    #expect(Responses.occurrences(of: 2, bytes) == 2)
    #expect(Responses.revision([]) == nil && Responses.number(4, [1, 2, 3]) == nil)
  }
}

@Suite("Traffic", .release)
struct TrafficTests {
  private func response(revision: Int64, succeeded: Bool = true) throws -> Bytes {
    try Etcdserverpb_TxnResponse.with {
      $0.header.revision = revision
      $0.succeeded = succeeded
    }.serializedBytes()
  }

  @Test("an object is created first, and guarded by the revision of its last write from then on")
  func guardedUpdates() throws {
    let traffic = UpdateTraffic(clients: 1, keys: 1)
    for revision: Int64 in [0, 5, 9] {
      let request = try Etcdserverpb_TxnRequest(serializedBytes: traffic.request(0).message)
      #expect(request.compare.map(\.modRevision) == [revision])
      #expect(traffic.isCorrect(try response(revision: revision == 0 ? 5 : 9), 0))
    }
    #expect(traffic.writes == 3)
    _ = traffic.request(0)
    #expect(!traffic.isCorrect(try response(revision: 10, succeeded: false), 0))
    #expect(traffic.writes == 3)
  }

  @Test("a read must get the bytes that it got before")
  func reads() {
    let traffic = ReadTraffic([([1], [2])], clients: 1)
    #expect(traffic.request(0).message == [1])
    #expect(traffic.isCorrect([2], 0) && !traffic.isCorrect([3], 0))
  }
}
