import Foundation
import KeelsonMVCC
import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Requests and stored values at the limits of their types")
struct ExtremeInputTests {
  private static func field(_ number: Int, _ content: some Collection<UInt8>) -> Bytes {
    var bytes: Bytes = []
    bytes.appendVarint(UInt64(number << 3 | 2))
    bytes.appendVarint(UInt64(content.count))
    return bytes + Bytes(content)
  }

  private static func envelope(_ apiVersion: String, _ kind: String, _ message: Bytes) -> Bytes {
    let identity: Bytes = field(1, apiVersion.utf8) + field(2, kind.utf8)
    return Bytes("k8s\0".utf8) + field(1, identity) + field(2, message)
  }

  @Test("any quality value in the Accept header is tolerated")
  func quality() async throws {
    let server = try await TestServer()
    for quality in ["nan", "-nan", "inf", "-inf", "1e999", ""] {
      let response = try await server.sendRequest(
        "GET", "/version", accept: "application/json;q=\(quality)", isAnonymous: true)
      #expect(response.status == 200, "\(quality): \(response.text)")
    }
    await server.stop()
  }

  @Test("a Binding without a namespace is not found")
  func binding() async throws {
    let server = try await TestServer()
    let response = try await server.sendRequest(
      "POST", "/api/v1/bindings", #"{"metadata":{"name":"p"},"target":{"name":"n"}}"#)
    #expect(response.status == 404, "\(response.text)")
    await server.stop()
  }

  @Test("a time in the year 0 is kept, and one that UTC cannot express is clamped")
  func times() async throws {
    let server = try await TestServer()
    _ = try await server.sendRequest("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    let events = "/api/v1/namespaces/shop/events"
    for (name, written, stored) in [
      ("a", "0000-03-01T01:02:03Z", "0000-03-01T01:02:03Z"),
      ("b", "0000-01-01T00:00:00+23:00", "0000-01-01T00:00:00Z"),
      ("c", "9999-12-31T23:59:59-23:00", "9999-12-31T23:59:59Z"),
    ] {
      let created = try await server.sendRequest(
        "POST", events,
        #"{"metadata":{"name":"\#(name)"},"involvedObject":{"namespace":"shop"},"firstTimestamp":"\#(written)"}"#
      )
      #expect(created.status == 201, "\(created.text)")
      let patched = try await server.sendRequest(
        "PATCH", "\(events)/\(name)", #"{"count":2}"#, type: Safes.merge)
      for text in [created.text, patched.text] {
        #expect(text.contains(#""firstTimestamp":"\#(stored)""#), "\(text)")
      }
    }
    await server.stop()
  }

  @Test("a protobuf body has the same depth limit as a JSON body")
  func deepBody() throws {
    func body(levels: Int) throws -> ObjectBody {
      let data = String(repeating: "[", count: levels) + String(repeating: "]", count: levels)
      return try ObjectBody(
        Self.envelope("apps/v1", "ControllerRevision", Self.field(2, Self.field(1, data.utf8))),
        .protobuf, as: GroupVersionKind(apiVersion: "apps/v1", kind: "ControllerRevision"),
        kinds: .kubernetes)
    }
    let depth = DocumentLimits().depth
    #expect(try body(levels: depth - 1).object["data"] != nil)
    let error = #expect(throws: APIError.self) { try body(levels: depth) }
    #expect(error?.code == 400)
  }

  @Test("a CRD that is too deep for JSON is not written as JSON")
  func deepCRD() async throws {
    let server = try await TestServer()
    var schema = Self.field(5, "string".utf8)
    for _ in 0..<64 {
      let property: Bytes = Self.field(1, "a".utf8) + Self.field(2, schema)
      schema = Self.field(5, "object".utf8) + Self.field(29, property)
    }
    let servedAndStored: Bytes = [0x10, 1, 0x18, 1]
    let version: Bytes =
      Self.field(1, "v1".utf8) + servedAndStored + Self.field(4, Self.field(1, schema))
    var spec = Self.field(1, "example.org".utf8)
    spec += Self.field(3, Self.field(1, "safes".utf8) + Self.field(4, "Safe".utf8))
    spec += Self.field(4, "Cluster".utf8) + Self.field(7, version)
    let crd: Bytes = Self.field(1, Self.field(1, "safes.example.org".utf8)) + Self.field(2, spec)
    let value = Self.envelope("apiextensions.k8s.io/v1", "CustomResourceDefinition", crd)
    try await server.applyCommand(.put(PutOperation(key: Bytes(Safes.key.utf8), value: value)))
    _ = try await server.sendRequest(
      "PATCH", Safes.crd, #"{"metadata":{"labels":{"a":"b"}}}"#, type: Safes.merge)
    #expect(server.value(Bytes(Safes.key.utf8)) == value)
    #expect(try await server.sendRequest("GET", Safes.crd).status == 200)
    await server.stop()
  }

  @Test("a stored Job with a TTL beyond 32 bits expires after the longest TTL")
  func jobTTL() throws {
    let job =
      #"{"spec":{"ttlSecondsAfterFinished":\#(Int64.max)},"status":{"conditions":"#
      + #"[{"type":"Complete","status":"True","lastTransitionTime":"1970-01-01T00:00:10Z"}]}}"#
    #expect(
      FinishedJobExpiry().expiry(of: try Value(json: Bytes(job.utf8))) == Int64(Int32.max) + 10)
  }

  /// Normalization would equate these texts, and take quadratic time for that.
  @Test("runs of combining marks are not normalized, in heads and in owner references")
  func marks() async throws {
    let server = try await TestServer()
    let runs = ["\u{301}\u{316}", "\u{316}\u{301}"].map { String(repeating: $0, count: 1_000) }
    let probe = try await server.sendRequest(
      "GET", "/livez?a=" + String(repeating: "%cc%81", count: 1_000), isAnonymous: true,
      headers: "User-Agent: a\(runs[0])\r\n")
    #expect(probe.status == 200)
    // Sorting this run takes 16 s of CPU time.
    let unordered = ["\u{301}", "\u{316}"].map { String(repeating: $0, count: 15_000) }.joined()
    let start = clock()
    let refused = try await server.sendRequest(
      "GET", "/api", isAnonymous: true, headers: "Accept: a\(unordered)\r\n")
    #expect(refused.status == 403)
    #expect(clock() - start < 3 * CLOCKS_PER_SEC)

    _ = try await server.sendRequest("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    let owners = runs.map { #"{"apiVersion":"a\#($0)","kind":"Box","name":"b","uid":"u"}"# }
    let created = try await server.sendRequest(
      "POST", "/api/v1/namespaces/shop/configmaps",
      #"{"metadata":{"name":"c","ownerReferences":[\#(owners.joined(separator: ","))]}}"#)
    let stored = try Value(json: Bytes(created.text.utf8)).list("metadata", "ownerReferences")
    #expect(Set(stored.map { $0.string("apiVersion") }).count == 2)
    await server.stop()
  }
}
