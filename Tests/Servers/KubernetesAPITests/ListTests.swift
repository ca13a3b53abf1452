import Foundation
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesRuntime
@testable import KeelsonSerialization

@Suite("Lists of objects", .serialized)
struct ListTests {
  private static let path = "/api/v1/namespaces/shop/configmaps"

  /// More records than are read in one time slice.
  private static let count = ChunkLimits.records * ChunkLimits.batchesPerSlice + 100

  /// Writes objects directly as etcd clients would, which is faster.
  static func fill(_ server: TestServer) async throws {
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    var write = TransactionOperation()
    for number in 0..<count {
      let name = "c\(10_000 + number)"
      let label = number == count - 1 ? "last" : "a"
      let object =
        #"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"\#(name)","namespace":"shop","#
        + #""labels":{"l":"\#(label)"}}}"#
      let key = Bytes("/registry/configmaps/shop/\(name)".utf8)
      write.success.append(.put(PutOperation(key: key, value: Bytes(object.utf8))))
    }
    try await server.applyCommand(.transaction(write))
  }

  private static func names(_ reply: String) -> [Substring] {
    reply.matches(of: /"name":"(c[0-9]+)"/).map(\.1)
  }

  @Test("are the same paginated and whole, and have the declared length in protobuf")
  func forms() async throws {
    let server = try await TestServer()
    try await Self.fill(server)
    let whole = Self.names(try await server.text("GET", Self.path))
    #expect(whole.count == Self.count)

    var parts: [Substring] = []
    var next = ""
    repeat {
      let reply = try await server.text("GET", Self.path + "?limit=1500&continue=" + next)
      parts += Self.names(reply)
      next = reply.firstMatch(of: /"continue":"([^"]+)"/).map { String($0.1) } ?? ""
    } while !next.isEmpty
    #expect(parts == whole)

    // The first time slice finds no match.
    for query in ["?labelSelector=l%3Dlast", "?labelSelector=l%3Dlast&limit=1"] {
      #expect(Self.names(try await server.text("GET", Self.path + query)) == whole.suffix(1))
    }

    let form = "application/vnd.kubernetes.protobuf"
    for query in ["", "?limit=5000"] {
      let message = Bytes(try await server.sendRequest("GET", Self.path + query, accept: form).body)
      let envelope = try StorageEnvelope(message)
      var reader = ByteReader(message, in: envelope.content)
      var count = 0
      while !reader.isAtEnd {
        let (field, wireType) = try reader.readTag()
        if field == 2 { count += 1 }
        try reader.skipField(wireType: wireType)
      }
      #expect(count == Self.count)
    }
    await server.stop()
  }

  @Test("of large objects have each selected one once, in every form")
  func largeObjects() async throws {
    let server = try await TestServer()
    // They fill two skimmed batches, and the selected ones are more than a protobuf list keeps.
    let (count, data) = (24, String(repeating: "x", count: 200_000))
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    for number in 0..<count {
      let label: String = number % 2 == 0 ? "even" : number == 23 ? "last" : "odd"
      try await server.create("c\(100 + number)", label: label, data: data)
    }
    let protobuf: String = "application/vnd.kubernetes.protobuf"
    let metadata: String = ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"
    let selections: [(query: String, numbers: [Int])] = [
      ("", Array(0..<count)), ("?labelSelector=l%3Deven", Array(stride(from: 0, to: count, by: 2))),
      ("?labelSelector=l%3Dlast", [23]), ("?labelSelector=l%3Dnone", []),
    ]
    for (query, numbers) in selections {
      for accept in [protobuf, protobuf + metadata, "application/json" + metadata] {
        let reply = try await server.sendRequest("GET", Self.path + query, accept: accept)
        let names =
          accept.hasPrefix(protobuf)
          ? try Self.names(inProtobuf: Bytes(reply.body)) : Self.names(reply.text).map(String.init)
        #expect(names.map { Int($0.dropFirst()) } == numbers.map { 100 + $0 }, "\(query) \(accept)")
      }
    }
    await server.stop()
  }

  /// Returns the names of a list's items. It throws unless the list has its declared length.
  private static func names(inProtobuf message: Bytes) throws -> [String] {
    var names: [String] = []
    var reader = ByteReader(message, in: try StorageEnvelope(message).content)
    while !reader.isAtEnd {
      let (field, _) = try reader.readTag()
      let item = try reader.readLengthDelimited()
      guard field == 2, let metadata = try message.span.payload(1, in: item),
        let name = try message.span.payload(1, in: metadata)
      else { continue }
      names.append(String(decoding: message[name], as: UTF8.self))
    }
    return names
  }

  @Test("from a collection deletion name each object, and the revision at which it was found")
  func deletion() async throws {
    let server = try await TestServer()
    _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    var last = 0
    for name in ["c1", "c2", "c3"] {
      last = try await server.create(name, label: name == "c2" ? "b" : "a")
    }
    let reply = try await server.text("DELETE", Self.path + "?labelSelector=l%3Da")
    #expect(reply.contains(#""metadata":{"resourceVersion":"\#(last)"},"items":"#))
    #expect(Self.names(reply) == ["c1", "c3"])
    #expect(Self.names(try await server.text("GET", Self.path)) == ["c2"])
    await server.stop()
  }

  @Test("and everything else are hidden from anonymous users, whatever the method")
  func anonymous() async throws {
    let server = try await TestServer()
    for (method, path) in [
      ("GET", Self.path), ("PUT", Self.path), ("POST", Self.path + "/c1"), ("OPTIONS", Self.path),
      ("GET", "/api/v1/nothing"), ("GET", "/apis/none.example/v1/things"), ("GET", "/"),
      ("GET", "/metrics"), ("GET", "/livez/etcd"), ("POST", "/healthz"), ("POST", "/version"),
    ] {
      let reply = try await server.sendRequest(method, path, isAnonymous: true)
      #expect(reply.head.hasPrefix("HTTP/1.1 403 "), "\(method) \(path): \(reply.text)")
    }
    for path in ["/healthz", "/livez", "/readyz?verbose", "/version"] {
      let reply = try await server.sendRequest("GET", path, isAnonymous: true)
      #expect(reply.head.hasPrefix("HTTP/1.1 200 "), "\(path): \(reply.text)")
    }
    await server.stop()
  }

  @Test("that have begun are complete, although their objects are deleted and compacted")
  func compaction() async throws {
    let server = try await TestServer()
    // More data than the buffers between server and client hold.
    let (count, data) = (40, String(repeating: "x", count: 300_000))
    for number in 0..<count {
      try await server.put(
        "/registry/configmaps/shop/c\(number)",
        #"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c\#(number)"},"data":{"k":"\#(data)"}}"#
      )
    }
    let list = try await server.watch(Self.path, pausingAfter: "items")
    try await server.delete(prefix: "/registry/configmaps/shop/")
    let store = server.member.store
    try await server.applyCommand(.compact(store.currentRevision))
    try await waitUntil("the compaction") { store.finishedCompactRevision > .zero }
    list.resume()
    let body = try JSONSerialization.jsonObject(with: Data(try await list.textToEnd().utf8))
    #expect(((body as? [String: Any])?["items"] as? [Any])?.count == count)
    await server.stop()
  }
}
