import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import SwiftProtobuf
import Testing

@Suite(
  "random requests", .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)),
  .serialized)
struct SameResponsesTests {
  @Test("get the same responses from Keelson as from etcd")
  func sameResponses() async throws {
    let seed = SeededGenerator.fromEnvironment()
    var requests = RandomRequests(seed: seed.seed)
    try await withServer(.etcd) { etcd in
      try await withServer(.underTest) { keelson in
        let left = try await WireClient(port: etcd.clientPort)
        let right = try await WireClient(port: keelson.clientPort)
        var differences: [String] = []
        for number in 0..<TestSettings.size(1_500, long: 4_000) where differences.count < 10 {
          let (method, request) = requests.next()
          async let first = Self.reply(left, method, request)
          async let second = Self.reply(right, method, request)
          let (expected, got) = try await (first, second)
          if let compaction = request as? Etcdserverpb_CompactionRequest, expected.revision > 0 {
            requests.floor = compaction.revision
          }
          requests.revision = max(requests.revision, expected.revision)
          if expected != got {
            differences.append(
              "\(number): \(method)\n\(try request.jsonString())\netcd: \(expected)\nkeelson: \(got)"
            )
          }
          // From here on the histories differ.
          if expected.revision != got.revision, got.revision > 0, expected.revision > 0 { break }
        }
        if differences.isEmpty {
          let watches = (0..<60).map { _ in requests.watch() }
          let expected = try await Self.watch(left, watches)
          let got = try await Self.watch(
            right, watches, atLeast: expected.values.map(\.count).reduce(0, +))
          for (number, request) in watches.enumerated()
          where expected[Int64(number)] != got[Int64(number)] {
            differences.append(
              """
              watch \(try request.jsonString())
              etcd: \(expected[Int64(number)] ?? [])
              keelson: \(got[Int64(number)] ?? [])
              """)
          }
          #expect(expected.values.contains { $0.count > 20 }, "the watches saw too little")
        }
        #expect(
          differences.isEmpty,
          "\(seed.replay("SameResponsesTests"))\n\(differences.joined(separator: "\n\n"))")
      }
    }
  }

  /// Opens these watches on one stream, and returns each one's past events and whether it was cancelled.
  /// - Parameter count: how many events and cancellations to wait for, if the markers overtake them.
  private static func watch(
    _ client: WireClient, _ requests: [Etcdserverpb_WatchCreateRequest], atLeast count: Int = 0
  ) async throws -> [Int64: [String]] {
    let revision = try await client.put("marker", "").header.revision
    let call = try await client.watches()
    for request in requests { try await call.send(.with { $0.createRequest = request }) }
    var told: [Int64: [String]] = [:]
    var total: Int { told.values.map(\.count).reduce(0, +) }
    func note(_ response: Etcdserverpb_WatchResponse) throws {
      told[response.watchID, default: []] += try response.events.map { try $0.jsonString() }
      if response.canceled {
        told[response.watchID, default: []].append("cancelled, \(response.compactRevision)")
      }
    }
    // etcd serves all watches of the past in rounds, and each further watch of the marker takes one more round.
    var (marker, quietRounds): (Int64, Int) = (1_000, 0)
    while quietRounds < 3 {
      let before = total
      marker += 1
      try await call.create {
        ($0.key, $0.startRevision, $0.watchID) = (Data("marker".utf8), revision, marker)
      }
      while true {
        let response = try await call.next(seconds: 30)
        if response.watchID != marker {
          try note(response)
        } else if !response.events.isEmpty {
          break
        }
      }
      quietRounds = total == before ? quietRounds + 1 : 0
    }
    // The caller reports what is missing after a timeout.
    while total < count, let response = try? await call.next(seconds: 30) { try note(response) }
    return told
  }

  private struct Reply: Equatable, CustomStringConvertible, Sendable {
    /// The message without identities, or the status.
    var description: String
    var revision: Int64 = 0
  }

  private static func reply(
    _ client: WireClient, _ method: String, _ request: any Message
  ) async throws -> Reply {
    do {
      switch method {
      case "KV/Range":
        let target = (request as? Etcdserverpb_RangeRequest)?.sortTarget ?? .key
        return try await reply(client, method, request, \Etcdserverpb_RangeResponse.header) {
          if target != .key { Self.orderTies(&$0.kvs, by: target) }
        }
      case "KV/Put":
        return try await reply(client, method, request, \Etcdserverpb_PutResponse.header)
      case "KV/DeleteRange":
        return try await reply(client, method, request, \Etcdserverpb_DeleteRangeResponse.header)
      case "KV/Txn":
        return try await reply(client, method, request, \Etcdserverpb_TxnResponse.header)
      case "KV/Compact":
        return try await reply(client, method, request, \Etcdserverpb_CompactionResponse.header)
      case "Lease/LeaseGrant":
        return try await reply(client, method, request, \Etcdserverpb_LeaseGrantResponse.header)
      case "Lease/LeaseRevoke":
        return try await reply(client, method, request, \Etcdserverpb_LeaseRevokeResponse.header)
      case "Maintenance/HashKV":
        return try await reply(client, method, request, \Etcdserverpb_HashKVResponse.header) {
          // This field is newer than the etcd under comparison.
          $0.hashRevision = 0
        }
      default:
        return try await reply(
          client, method, request, \Etcdserverpb_LeaseTimeToLiveResponse.header
        ) {
          // Masks the remaining TTL. The order of the keys is not guaranteed.
          if $0.ttl > 0 { $0.ttl = 1 }
          $0.keys.sort { $0.lexicographicallyPrecedes($1) }
        }
      }
    } catch let status as CallStatus {
      return Reply(description: status.description)
    }
  }

  /// Orders ties in the sort field by key, and leaves the other keys in place.
  private static func orderTies(
    _ records: inout [Mvccpb_KeyValue], by target: Etcdserverpb_RangeRequest.SortTarget
  ) {
    func field(_ record: Mvccpb_KeyValue) -> Data {
      switch target {
      case .version: Data("\(record.version)".utf8)
      case .create: Data("\(record.createRevision)".utf8)
      case .mod: Data("\(record.modRevision)".utf8)
      default: record.value
      }
    }
    var start = 0
    while start < records.count {
      let first = field(records[start])
      let end = records[start...].firstIndex { field($0) != first } ?? records.count
      records[start..<end].sort { $0.key.lexicographicallyPrecedes($1.key) }
      start = end
    }
  }

  private static func reply<Response: Message>(
    _ client: WireClient, _ method: String, _ request: any Message,
    _ header: WritableKeyPath<Response, Etcdserverpb_ResponseHeader>,
    _ mask: (inout Response) -> Void = { _ in }
  ) async throws -> Reply {
    var response: Response = try await client.call(method, request)
    let revision = response[keyPath: header].revision
    response[keyPath: header] = .with { $0.revision = revision }
    mask(&response)
    return Reply(description: try response.jsonString(), revision: revision)
  }
}
