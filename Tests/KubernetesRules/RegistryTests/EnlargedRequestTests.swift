import Foundation
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments

/// Generates requests, and cuts each off at random points of its work.
@Suite("Enlarged requests")
struct EnlargedRequestTests {
  /// Where `scripts/bench/overload` collects the requests, in sizes up to the limit of a body.
  private static let folder = ProcessInfo.processInfo.environment["KEELSON_TEST_REQUESTS"]

  private var emptyServer: ObjectServer {
    var server = ObjectServer()
    if Self.folder != nil { server.script = [] }
    return server
  }

  private func size(_ random: inout SplitMix64) -> Int {
    if Self.folder != nil { return Int(200 * pow(100, Double.random(in: 0...1, using: &random))) }
    return .random(in: 1...TestSettings.size(20, long: 200), using: &random)
  }

  /// Requires that a smaller budget changes a response only into a 413, which writes nothing.
  private func check(
    _ request: ObjectServer.Request, on server: ObjectServer, _ random: inout SplitMix64,
    seed: UInt64, name: ByteString
  ) throws {
    if let folder = Self.folder, let script = server.script {
      let lines = (script + [request]).map {
        Bytes("\($0.method) \($0.path) \($0.contentType) ".utf8) + $0.body
      }
      return try Data(Bytes(lines.joined(separator: "\n".utf8)))
        .write(to: URL(fileURLWithPath: "\(folder)/\(name)-\(seed)"))
    }
    let replay = Comment(
      rawValue: "\(request.path): "
        + TestSettings.replay(seed: seed, filter: "EnlargedRequestTests"))
    var (copy, whole) = (server, WorkBudget())
    let expected = copy.handle(request, &whole)
    // A response that outgrows the counted work comes from code that charges nothing.
    let size = expected.received.json.count + expected.warnings.joined().utf8.count
    #expect(size < 10_000 + 10 * whole.steps, replay)

    for _ in 0..<2 {
      let steps = Int.random(in: min(request.body.count, whole.steps)...whole.steps, using: &random)
      var (copy, budget) = (server, WorkBudget(.init(steps: steps, bytes: WorkLimits.workBytes)))
      let status = copy.handle(request, &budget).status
      #expect(
        status == expected.status || status == 413 && copy.revision == server.revision, replay)
    }
  }

  @Test("with a product of two sizes", arguments: TestSettings.seeds(1, long: 8))
  func products(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    for product in ProductRequest.allCases {
      var server = emptyServer
      let request = try product.request(size(&random), size(&random), &server)
      try check(request, on: server, &random, seed: seed, name: "\(product)")
    }
  }

  @Test("with two large fields in a built-in kind", arguments: TestSettings.seeds(1, long: 8))
  func fields(seed: UInt64) throws {
    var (random, maker) = (SplitMix64(seed: seed), ObjectMaker(state: seed))
    let server = emptyServer
    for type in ResourceTable.kubernetes.types {
      let version = type.apiVersion(type.versions[0])
      guard let schema = Schema.kubernetes.type(apiVersion: version, kind: type.kind) else {
        continue
      }
      var object = maker.object(schema).with("metadata", .object(["name": "a"]))
      for _ in 0..<2 { object = enlarged(object, .structure(schema), &random) }
      let path =
        (type.group.isEmpty ? "/api/" : "/apis/") + version
        + (type.isNamespaced ? "/namespaces/default/" : "/") + type.plural
      try check(
        .init(method: "POST", path: path, body: object.json), on: server, &random, seed: seed,
        name: type.qualifiedName)
    }
  }

  /// Repeats the content of one string, list or map.
  private func enlarged(_ value: Value, _ type: FieldType, _ random: inout SplitMix64) -> Value {
    // Each of the two fields may take up half of a body.
    func count(_ wanted: Int) -> Int { max(1, min(wanted, 1_400_000 / value.json.count)) }
    let size = size(&random)
    switch (type, value) {
    case (.string, .string(let text)):
      return .string(ByteString(repeating: text + "a", count: count(10 * size)))
    case (.list(let inner), .array(let elements)) where !elements.isEmpty:
      if Bool.random(using: &random) {
        return .array(Array(repeating: elements[0], count: count(size)))
      }
      return .array([enlarged(elements[0], inner, &random)] + elements.dropFirst())
    case (.map, .object(let map)) where !map.isEmpty:
      return .object(
        .init(keepingLast: (0..<count(size)).map { .init("k\($0)", map.members[0].value) }))
    case (.structure, .object(let object)):
      let members = object.members.filter { !["apiVersion", "kind", "metadata"].contains($0.name) }
      guard let member = members.randomElement(using: &random), let inner = type.member(member.name)
      else { return value }
      return value.with(member.name, enlarged(member.value, inner, &random))
    default: return value
    }
  }

  @Test("with nested CEL values", arguments: TestSettings.seeds(8, long: 40))
  func expressions(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    func choice(_ texts: ByteString...) -> ByteString {
      texts[.random(in: texts.indices, using: &random)]
    }
    var value = choice("[dyn(variables)]", "[object]", "[dyn(1)]")
    for _
      in 0..<Int.random(
        in: 1...(Self.folder == nil ? TestSettings.size(10, long: 60) : 60), using: &random)
    {
      value += ".map(a, \(choice("[[[[a]]]]", "[a, a]", "{1: a}", "optional.of(a)", "[a] + [a]")))"
    }
    let use = choice("a != a", "!(a in [a])", "[a, a].distinct() == []", #""%s".format([a]) == """#)
    var server = emptyServer
    let request = try server.policy(
      "Validating",
      "variables: [{name: v, expression: '\(value)'}], "
        + "validations: [{expression: 'dyn(variables.v).all(a, \(use))'}]")
    try check(request, on: server, &random, seed: seed, name: "expression")
  }
}
