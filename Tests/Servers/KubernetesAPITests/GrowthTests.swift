import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesCaches
@testable import KeelsonKubernetesRuntime
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("The work of a request among many CRDs, parameters or watches")
struct GrowthTests {
  private static let maps = ResourceType.builtIn("configmaps")

  private static func map(_ labels: Value) throws -> Bytes {
    let object: Value.Object = [
      "apiVersion": "v1", "kind": "ConfigMap", "metadata": .object(["labels": labels]),
    ]
    return try ObjectCodec.encode(.object(object), as: .protobuf).bytes
  }

  @Test("the partitions of a watch hold all that it selects, and with equalities nothing else")
  func watchPartitions() async throws {
    let server = try await TestServer()
    var random = SplitMix64(seed: 1)
    let values: [Value?] = [nil, .string("x"), .string("y"), .string("")]
    let records = try (0..<64).map { number in
      let labels = Value.emptyObject.with("a", values[number % 4])
        .with("b", values[number / 4 % 4]).with("c", values[number / 16])
      return Record.make(
        revision: SubRevision(main: Revision(2), sub: 0), createRevision: Revision(2), version: 1,
        lease: .none, key: [1], value: try Self.map(labels), previous: nil)
    }
    guard case .objects(let path) = try RequestPath("/api/v1/configmaps", in: .kubernetes) else {
      throw APIError.unknownResource
    }

    for round in 0..<100 {
      let isExact = round % 2 == 0
      let tests = ["%3Dx", "%3Dy", "+in+(x,y)"] + (isExact ? [] : ["%3D", "!%3Dx", ""])
      let text = ["a", "b", "c", "a"].shuffled(using: &random).prefix(1 + round % 3)
        .map { $0 + tests[Int.random(in: tests.indices, using: &random)] }.joined(separator: ",")
      let options = try ListOptions(
        QueryParameters("labelSelector=\(text)"), Self.maps, version: "v1")
      guard let (scope, names) = ListQuery(Self.maps, path, options).partition(in: server.api.store)
      else {
        #expect(!isExact, "\(text)")
        continue
      }
      let woken = records.indices.filter {
        names.map(RecordClass.partition).contains(scope.classifier.classify(records[$0]))
      }
      let selected = records.indices.filter { options.selector.matches(records[$0]) }
      #expect(isExact ? woken == selected : Set(woken).isSuperset(of: selected), "\(text)")
    }
    await server.stop()
  }

  @Test("a watch is indexed by six requirements and 32 combinations at most, fields first")
  func watchIndexBounds() async throws {
    let server = try await TestServer()
    let secrets = ResourceType.builtIn("secrets")
    guard case .objects(let path) = try RequestPath("/api/v1/secrets", in: .kubernetes) else {
      throw APIError.unknownResource
    }
    /// Returns the number of partitions for labels with these numbers of values.
    func partitions(_ counts: [Int], fields: String = "") throws -> Int? {
      let labels = counts.enumerated().map { index, count in
        "label\(index)+in+(\((1...count).map(String.init).joined(separator: ",")))"
      }
      let options = try ListOptions(
        QueryParameters("labelSelector=\(labels.joined(separator: ","))&fieldSelector=\(fields)"),
        secrets, version: "v1")
      return ListQuery(secrets, path, options).partition(in: server.api.store)?.values.count
    }

    #expect(try partitions([4, 8]) == 32)
    #expect(try partitions([3, 11]) == 3)
    #expect(try partitions([33]) == nil)
    #expect(try partitions([1, 1, 1, 1, 1, 2, 3]) == 2)
    #expect(try partitions([1, 1, 1, 1, 1, 2], fields: "type%3DOpaque") == 1)
    await server.stop()
  }

  @Test("parameters are selected through an index, and as a scan would after each change")
  func parameters() async throws {
    let server = try await TestServer()
    var random = SplitMix64(seed: 1)
    var tenants = (0..<80).map { $0 % 20 }
    func key(_ number: Int) -> Bytes { Self.maps.key(namespace: "shop", name: "p\(100 + number)") }
    func write(_ numbers: [Int]) async throws {
      var transaction = TransactionOperation()
      transaction.success = try numbers.map {
        .put(
          PutOperation(
            key: key($0), value: try Self.map(.object(["tenant": .string("t\(tenants[$0])")]))))
      }
      try await server.applyCommand(.transaction(transaction))
    }
    /// Checks the parameters of a tenant, and returns how many records were tested.
    func select(_ tenant: Int) throws -> Int {
      let query = ParameterReader.Query(
        key: Self.maps.prefix(namespace: "shop"),
        selector: ObjectSelector(labels: try LabelSelector("tenant=t\(tenant)"), Self.maps))
      let reader = ParameterReader(server.api.store, server.api.context.reads.selectorIndexes)
      var budget = WorkBudget()
      let found = try budget.run(or: { $0 as any Error }) { try reader.records(for: query) }
      #expect(found.map(\.key) == tenants.indices.filter { tenants[$0] == tenant }.map(key))
      return budget.steps / ParameterReader.stepsPerRecord
    }

    try await write(Array(tenants.indices))
    #expect(try select(0) >= 80)
    try await waitUntil("the index") { try select(0) < 10 }
    for _ in 0..<30 {
      let number = Int.random(in: tenants.indices, using: &random)
      let former = tenants[number]
      tenants[number] = Int.random(in: 0..<20, using: &random)
      try await write([number])
      _ = try select(former)
      _ = try select(tenants[number])
    }
    await server.stop()
  }

  @Test("a CRD without objects stays uncompiled while it is listed and published")
  func unusedCRD() async throws {
    let server = try await TestServer()
    let definition = Safes.definition(Safes.versions(["old"]), plural: "vaults")
    #expect(try await server.sendRequest("POST", Safes.crds, definition).status == 201)
    let path = "/apis/example.org/v1/vaults"
    for page in [path, "/apis", "/openapi/v3/apis/example.org/v1"] {
      #expect(try await server.sendRequest("GET", page).status == 200)
    }
    let table = try server.api.context.kinds.refresh().table
    let schema = try #require(
      table.type(group: "example.org", plural: "vaults")?.schemas["example.org/v1"])
    #expect(!schema.isCompiled)

    var budget = WorkBudget()
    #expect(try budget.run(or: { $0 as any Error }) { schema.type.openAPI } != nil)
    #expect(schema.isCompiled)
    #expect(budget.steps == 0)

    let ofControllers = try #require(StoredKinds.type(of: Value(json: Bytes(definition.utf8))))
    #expect(ofControllers.schemas.values.allSatisfy { $0.openAPI == nil })
    await server.stop()
  }

  @Test("the table of CRDs reads nothing behind their metadata", arguments: [10, 50_000])
  func tableOfCRDs(size: Int) async throws {
    let server = try await TestServer()
    // Decoding the spec would fail.
    try await server.put(
      Safes.key,
      #"{"kind":"CustomResourceDefinition","apiVersion":"apiextensions.k8s.io/v1beta1","#
        + #""metadata":{"name":"a","creationTimestamp":"2026-01-01T00:00:00Z"},"spec":"#
        + String(repeating: "?", count: size))
    let table = try await server.sendRequest(
      "GET", Safes.crds, accept: "application/json;as=Table;v=v1;g=meta.k8s.io")
    #expect(table.text.contains(#""cells":["a","2026-01-01T00:00:00Z"]"#), "\(table.text)")
    await server.stop()
  }

  @Test("deleting a namespace lists only the custom kinds that have objects in it")
  func kindsOfNamespace() async throws {
    let server = try await TestServer()
    var kinds = StoredKinds()
    for plural in ["safes", "vaults"] {
      let key = Bytes(Safes.key.replacing("safes", with: plural).utf8)
      let crd = Safes.definition(Safes.versions(["old"]), plural: plural)
      _ = kinds.update(key, StoredRecord(key: key, value: Bytes(crd.utf8), modRevision: .zero))
    }
    let view = MemberStoreView(kinds: .kubernetes, store: server.api.store)
    func listed(in namespace: ByteString) -> [ByteString] {
      kinds.types(including: view.resourcePrefixes(in: namespace)).filter(\.isCustom).map(\.plural)
    }
    for key in ["example.org/vaults/shop/a", "services/specs/shop/a", "secrets/shop/a"] {
      try await server.put("/registry/" + key, "{}")
    }
    #expect(listed(in: "shop") == ["vaults"])
    #expect(listed(in: "empty") == [])
    // The store does not count the objects under such a name.
    #expect(listed(in: ByteString(String(repeating: "n", count: 64))) == ["safes", "vaults"])
    await server.stop()
  }
}
