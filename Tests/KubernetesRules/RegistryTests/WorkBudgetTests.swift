import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonCoreKinds
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonKinds
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("The work budget")
struct WorkBudgetTests {
  private static let small = WorkBudget(.init(steps: 500_000, bytes: 500_000))

  @Test("stops the product of two sizes, and allows each alone", arguments: ProductRequest.allCases)
  func products(product: ProductRequest) throws {
    for (n, m) in [(200, 1), (1, 200), (200, 200)] {
      var (server, budget) = (ObjectServer(), Self.small)
      let outcome = server.handle(try product.request(n, m, &server), &budget)
      #expect((outcome.status == 413) == (n == m), "\(n) × \(m): \(outcome.status), \(budget)")
      if n == m { #expect(outcome.refusal == budget.exceeded.map(APIError.init(exceeding:))) }
    }
  }

  @Test("applies to a write whose caller has installed none, and names the limit")
  func ownBudget() throws {
    var server = ObjectServer()
    let request = try server.box(
      "{type: object, additionalProperties: {type: array, items: {type: string}}}",
      "{? \(ByteString(repeating: "k", count: 100_000)) : \(Array(0..<1_000))}")
    #expect(
      server.handle(request).refusal?.message
        == "Request entity is too large: the request produces more than 16777216 bytes of values "
        + "and messages (workBytes)")
  }

  @Test(
    "stops a request that is late or abandoned",
    arguments: [WorkBudget.Limit.deadline, .cancellation])
  func interruption(limit: WorkBudget.Limit) throws {
    var (server, budget) = (ObjectServer(), WorkBudget { limit })
    let request = try ProductRequest.freeOperators.request(200, 200, &server)
    #expect(server.handle(request, &budget).status == 504)
    #expect(budget.exceeded == limit)
    #expect(budget.steps < 200_000)
  }

  @Test(
    "fails a policy whose variable contains itself, even if the policy ignores failures",
    arguments: [
      ("Validating", "validations: [{expression: variables.all == variables.all}]"),
      ("Validating", #"validations: [{expression: '"%s".format([variables.all]) == ""'}]"#),
      ("Validating", "validations: [{expression: variables.own == 1}]"),
      (
        "Mutating",
        "mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: 'Object{data: variables.all}'}}]"
      ),
    ])
  func cycles(kind: ByteString, spec: ByteString) throws {
    var server = ObjectServer()
    let variables =
      "variables: [{name: all, expression: '[dyn(variables)]'}, {name: own, expression: dyn(variables).own}]"
    let request = try server.policy(kind, "\(variables), \(spec)")
    #expect(server.handle(request).refusal == APIError(exceeding: .depth))
  }

  @Test("adding to a set does not hide the depth of its elements")
  func nestedSets() throws {
    let nested = ByteString(repeating: "[", count: 30) + "a" + ByteString(repeating: "]", count: 30)
    let rule = "[dyn(self)]" + ByteString(repeating: ".map(a, dyn(self) + \(nested))", count: 10)
    var server = ObjectServer()
    let request = try server.box(
      "{type: array, items: {type: integer}, x-kubernetes-list-type: set, "
        + "x-kubernetes-validations: [{rule: '\(rule).all(a, a == a)'}]}", "[]")
    #expect(server.handle(request).refusal?.message.contains("values nest too deep") == true)
  }

  @Test("rules whose compilation was cut off are not cached")
  func compilation() throws {
    var (server, budget) = (ObjectServer(), Self.small)
    let rule = "self == 1" + ByteString(repeating: " ", count: 20_000)
    let request = try server.box(
      "{type: integer, x-kubernetes-validations: [{rule: '\(rule)'}]}", "2")
    #expect(server.handle(request, &budget).status == 413)
    #expect(server.handle(request).status == 422)
  }

  @Test("a role that its author's rules cover needs no step for each combination")
  func coveredRole() throws {
    let words = (0..<15).map { "w\($0)" }
    let wanted = PolicyRule(
      verbs: words, apiGroups: words, resources: words, resourceNames: (0..<1_000).map { "n\($0)" })
    var budget = Self.small
    let missing = try budget.run { () throws(APIError) in
      PolicyRule.missing([wanted], in: EscalationGuard.everything)
    }
    #expect(missing.isEmpty)
  }

  @Test("a stored object that is too expensive to validate can be deleted, despite a finalizer")
  func deletion() throws {
    var server = ObjectServer()
    _ = try server.box("{type: array, items: {type: integer}}", "[]")
    let box = try ObjectServer.Request.post(
      ObjectServer.boxes, "spec: \(Array(0..<200))", metadata: "finalizers: [a.example/f]")
    try #require(server.handle(box).status == 201)
    _ = try ProductRequest.alternatives.request(200, 200, &server)

    func status(_ method: ByteString, _ patch: ByteString = "") -> Int {
      var budget = Self.small
      let request = ObjectServer.Request(
        method: method, path: ObjectServer.boxes + "/a", body: Bytes(patch.utf8),
        contentType: "application/merge-patch+json")
      return server.handle(request, &budget).status
    }
    #expect(status("DELETE") == 200)
    let changed: ByteString = #"{"metadata":{"finalizers":null},"spec":\#(Array(1...200))}"#
    #expect(status("PATCH", changed) == 413)
    #expect(status("PATCH", #"{"metadata":{"finalizers":null}}"#) == 200)
    #expect(status("DELETE") == 404)
  }

  @Test("built-in defaults are charged to a new object, but not to a stored one")
  func builtInDefaults() throws {
    let pod = json(Samples.pod).withMetadata { $0["namespace"] = "default" }
      .with("spec", .object(["containers": .array(Array(repeating: .emptyObject, count: 600))]))
    let path = "/api/v1/namespaces/default/pods"
    var (server, budget) = (ObjectServer(), Self.small)
    #expect(server.handle(.init(method: "POST", path: path, body: pod.json), &budget).status == 413)

    try server.put(pod)
    budget = Self.small
    #expect(server.handle(.init(method: "DELETE", path: path + "/p"), &budget).status == 200)
  }

  @Test("a write without the namespace that its CRD requires is an error")
  func scope() {
    let error = #expect(throws: APIError.self) {
      try WriteRequest(
        .delete, type: Samples.type("gadgets"), version: "v1", namespace: nil, name: "a",
        kinds: RequestPathTests.table, at: RequestStamp(seconds: 0, random: 0))
    }
    #expect(error?.code == 400)
  }

  @Test("the table of Endpoints counts the pairs of address and port without building them")
  func endpoints() {
    let subset = Value.object([
      "addresses": .array(Array(repeating: .object(["ip": "::1"]), count: 10_000)),
      "ports": .array(Array(repeating: .object(["port": 80]), count: 10_000)),
    ])
    #expect(
      Cells.endpoints(.object(["subsets": .array([subset])]))
        == "[::1]:80,[::1]:80,[::1]:80 + 99999997 more...")
  }

  @Test("the cells of a row are empty beyond the budget")
  func cells() throws {
    var kinds = ResourceTable.kubernetes
    let columns = ByteString(repeating: "{name: c, type: string, jsonPath: .spec}, ", count: 100)
    kinds.define(try ObjectServer.boxCRD("{type: string}", columns: columns))
    let type = try #require(kinds.type(group: "a.example", plural: "boxes"))
    let spec = Value.string(ByteString(repeating: "a", count: 1_000_000))
    var row: Bytes = []
    TableWriter(type, version: "v1", now: 0).appendCells(.object(["spec": spec]), to: &row)
    let cells = try Value(json: row).elements ?? []
    #expect(cells.count { $0 == spec } == 15)
    #expect(cells.count(where: \.isNull) == 85)
  }

  @Test("a deep and long object is complete in YAML and pretty JSON, with bounded indentation")
  func indentation() throws {
    let long = Value.array(Array(repeating: 1, count: 100_000))
    let json = (0..<120).reduce(long) { inner, _ in .object(["a": inner]) }.json
    var (pretty, indentation) = (Bytes(), JSONIndentation())
    indentation.append(json[...], to: &pretty)
    for text in [pretty, ResponseFormat.yaml(json)] {
      let (size, isComplete) = (text.count, try Value(json: text).json == json)
      #expect(size < WorkLimits.workBytes + 2 * json.count)
      #expect(isComplete)
    }
  }
}
