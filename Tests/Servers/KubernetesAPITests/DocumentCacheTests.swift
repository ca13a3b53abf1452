import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesCaches
@testable import KeelsonRequests

@Suite("Cached documents")
struct DocumentCacheTests {
  /// Queued work that the test runs when it chooses.
  private final class Work: Sendable {
    private let bodies = Mutex<[@Sendable () -> Void]>([])
    private let responses = Mutex<[String]>([])

    var count: Int { bodies.withLock { $0.count } }
    /// The result for each caller: a document's ETag, or the error.
    var all: [String] { responses.withLock { $0 } }

    func add(_ body: @escaping @Sendable () -> Void) -> Bool {
      bodies.withLock { $0.append(body) }
      return true
    }

    func doNext() { bodies.withLock { $0.removeFirst() }() }

    func sendRequest(
      _ cache: DocumentCache, _ document: APIDocument, accept: String = "",
      _ kinds: ResourceTable = .kubernetes
    ) {
      cache.get(document, accept: ByteString(accept), kinds) { [self] result in
        let text =
          switch result {
          case .success(let document): document.response.entityTag
          case .failure(let error): error.reason
          }
        responses.withLock { $0.append(String(text)) }
      }
    }
  }

  @Test("count the size of the Accept headers in their keys, which may be long")
  func headers() {
    let cache = DocumentCache(serverAddress: "127.0.0.1:6443") { body in
      body()
      return true
    }
    let length = 10_000
    for number in 0..<100 {
      let accept = "application/json, x/\(number)" + String(repeating: "y", count: length)
      cache.get(.groups, accept: ByteString(accept), .kubernetes) { _ in }
    }
    #expect(cache.byteCount > 100 * length)
  }

  @Test("are built once for all callers, one at a time, and again when CRDs change")
  func sharing() throws {
    let work = Work()
    let cache = DocumentCache(serverAddress: "127.0.0.1:6443") { work.add($0) }
    work.sendRequest(cache, .openAPIv3("version"))
    work.sendRequest(cache, .openAPIv3("version"), accept: "application/json")
    work.sendRequest(cache, .openAPIv3("apis"))
    #expect(work.count == 1 && work.all.isEmpty)
    work.doNext()
    #expect(work.count == 1 && work.all.count == 2 && work.all[0] == work.all[1])
    work.sendRequest(cache, .openAPIv3("version"))
    #expect(work.all.count == 3)
    work.doNext()
    #expect(work.count == 0 && work.all.count == 4 && work.all[3] != work.all[0])

    var kinds = ResourceTable.kubernetes
    for kind in ["Boat", "Ship"] {
      try kinds.define(Definitions.value(property: kind))
      work.sendRequest(cache, .openAPIv3("apis/example.org/v1"), kinds)
      #expect(work.count == 1)
      work.doNext()
    }
    #expect(work.all.count == 6 && work.all[4] != work.all[5])
  }

  @Test("are at hand for an event loop only with the CRDs of the last request")
  func cached() throws {
    let cache = DocumentCache(serverAddress: "127.0.0.1:6443") { body in
      body()
      return true
    }
    func isAtHand(_ kinds: ResourceTable) -> Bool {
      cache.cached(.groups, accept: "", kinds, extensions: []) != nil
    }
    var changed = ResourceTable.kubernetes
    try changed.define(Definitions.value(property: "Boat"))
    #expect(!isAtHand(.kubernetes))
    cache.get(.groups, accept: "", .kubernetes) { _ in }
    #expect(isAtHand(.kubernetes))
    #expect(!isAtHand(changed))
    cache.get(.groups, accept: "", changed) { _ in }
    #expect(isAtHand(changed))
  }

  @Test("fail for all waiting callers when no thread is available")
  func refusal() {
    let work = Work()
    let threads = Mutex(1)
    let cache = DocumentCache(serverAddress: "127.0.0.1:6443") { body in
      let isThere = threads.withLock { threads in
        threads -= 1
        return threads >= 0
      }
      return isThere && work.add(body)
    }
    for document in [APIDocument.version, .groups, .groups] { work.sendRequest(cache, document) }
    work.doNext()
    #expect(work.all.suffix(2) == ["TooManyRequests", "TooManyRequests"] && work.all.count == 3)
    threads.withLock { $0 = 1 }
    work.sendRequest(cache, .groups)
    #expect(work.count == 1)
  }

  @Test("change when only a CRD's schema changes")
  func schema() async throws {
    let server = try await TestServer()
    for property in ["first", "second"] {
      try await server.put(
        "/registry/apiextensions.k8s.io/customresourcedefinitions/boats.example.org",
        Definitions.text(property: property))
      let document = try await server.text("GET", "/openapi/v3/apis/example.org/v1")
      #expect(document.contains("\"\(property)\""), "\(document.prefix(500))")
    }
    await server.stop()
  }
}

/// CRDs for tests.
enum Definitions {
  static func text(property: String) -> String {
    """
    {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
     "metadata": {"name": "boats.example.org"}, "spec": {"group": "example.org",
      "scope": "Namespaced", "names": {"plural": "boats", "singular": "boat", "kind": "Boat"},
      "versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema":
       {"type": "object", "properties": {"\(property)": {"type": "string"}}}}}]}}
    """
  }

  static func value(property: String) throws -> Value {
    try Value(json: Array(text(property: property).utf8))
  }
}
