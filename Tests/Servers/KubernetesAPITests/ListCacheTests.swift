import Foundation
import KeelsonAPIMachinery
import KeelsonEncryption
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonSerialization
import KeelsonTestSupport
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesRuntime

@Suite("The caches of lists")
struct ListCacheTests {
  private static let table = "application/json;as=Table;v=v1;g=meta.k8s.io"

  private static func key(_ revision: Int64, variant: Int = 0) -> ListCache<Int>.Key {
    ListCache.Key(SubRevision(main: Revision(revision), sub: 0), variant: variant)
  }

  private static func configuration(secret: String) -> Bytes {
    let text = """
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
      - resources: [secrets]
        providers:
        - aesgcm: {keys: [{name: a, secret: \(Data(secret.utf8).base64EncodedString())}]}
      """
    return Bytes(text.utf8)
  }

  /// Returns the rows of a table. Its objects must be so old that their ages do not change meanwhile.
  private static func rows(_ server: TestServer, _ path: String) async throws -> NSArray {
    let response = try await server.sendRequest("GET", path, accept: table)
    let body = try JSONSerialization.jsonObject(with: response.body) as? [String: Any]
    return NSArray(array: try #require(body?["rows"] as? [Any], "\(response.text)"))
  }

  @Test("keep their first entries when they are full")
  func bound() {
    let cache = ListCache<Int>(bytesMax: 10_000)
    for number in 1...100 {
      cache.insert(number, byteCount: 1_000, for: Self.key(Int64(number)))
    }

    #expect(cache.byteCount <= 10_000)
    #expect(cache[Self.key(1)] == 1)
    #expect(cache[Self.key(1, variant: 1)] == nil)
    #expect(cache[Self.key(100)] == nil)
  }

  @Test("are emptied without a further request, each time that they were filled")
  func expiry() async throws {
    let cache = ListCache<Int>(lifetime: .milliseconds(1))
    for number in 1...2 {
      cache.insert(number, byteCount: 1, for: Self.key(1))
      try await waitUntil("an empty cache") { cache.byteCount == 0 }
      #expect(cache[Self.key(1)] == nil)
    }
  }

  @Test("serve a decrypted object only while its key is configured")
  func removedKey() async throws {
    let folder = try TemporaryDirectory()
    let path = folder.path + "/encryption.yaml"
    try Data(Self.configuration(secret: "0123456789abcdef")).write(to: URL(filePath: path))
    let encryption = try StorageEncryption(path: ByteString(path))

    let server = try await TestServer()
    let cache = ListCache<Record>()
    let store = DecryptingStore(server.member.store, encryption).caching(in: cache)
    let key = Bytes("/registry/secrets/default/a".utf8)
    for text in ["{\"first\":1}", "{\"second\":2}"] {
      let stored = try store.encrypted(Bytes(text.utf8), at: key)
      try await server.applyCommand(.put(PutOperation(key: key, value: stored)))
      let before = cache.byteCount
      for _ in 0..<2 {
        #expect(try store.readRecord(key)?.value == Bytes(text.utf8))
      }
      #expect(cache.byteCount > before)
    }

    let other = Self.configuration(secret: "fedcba9876543210")
    encryption.replace(with: try EncryptionKeys(other, path: ByteString(path)))
    #expect(throws: APIError.self) { try store.readRecord(key) }
    await server.stop()
  }

  @Test("give the rows that a table without them has, under random writes")
  func tables() async throws {
    var random = SeededGenerator.fromEnvironment()
    let replay = random.replay("ListCacheTests/tables")
    let server = try await TestServer()
    for round in 0..<30 {
      let name = "c\(Int.random(in: 0..<8, using: &random))"
      let data = (0..<Int.random(in: 0..<4, using: &random)).map { #""k\#($0)":"v""# }
      try await server.put(
        "/registry/configmaps/default/\(name)",
        #"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"namespace":"default","name":"\#(name)","#
          + #""creationTimestamp":"2001-07-01T00:00:00Z","labels":{"round":"r\#(round)"}},"#
          + #""data":{\#(data.joined(separator: ","))}}"#)

      let queries = ["", "limit=3", "includeObject=None", "labelSelector=round!%3Dr\(round)"]
      let query = queries[Int.random(in: queries.indices, using: &random)]
      let path = "/api/v1/namespaces/default/configmaps?" + query
      // Indented JSON does not use the cache.
      let expected = try await Self.rows(server, path + "&pretty=true")
      #expect(try await Self.rows(server, path) == expected, "\(query) \(replay)")
    }

    #expect(server.api.context.reads.tableRows.byteCount > 0)
    await server.stop()
  }
}
