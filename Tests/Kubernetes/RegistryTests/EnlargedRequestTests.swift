import Primitives
import TestSupport
import Testing

@testable import APIMachinery
@testable import Documents

/// Generates requests, and cuts each off at random points of its work.
@Suite("Enlarged requests")
struct EnlargedRequestTests {
  /// Requires that a smaller budget changes a response only into a 413, which writes nothing.
  private func check(
    _ request: ObjectServer.Request, on server: ObjectServer, _ random: inout SplitMix64,
    seed: UInt64
  ) {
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

  @Test("with a product of two sizes", arguments: TestSettings.seeds(1, long: 50))
  func products(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    let sizes = 1...TestSettings.size(20, long: 200)
    for product in ProductRequest.allCases {
      var server = ObjectServer()
      let request = try product.request(
        .random(in: sizes, using: &random), .random(in: sizes, using: &random), &server)
      check(request, on: server, &random, seed: seed)
    }
  }

  @Test("with two large fields in a built-in kind", arguments: TestSettings.seeds(1, long: 50))
  func fields(seed: UInt64) throws {
    var (random, maker) = (SplitMix64(seed: seed), ObjectMaker(state: seed))
    let server = ObjectServer()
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
      check(.init(method: "POST", path: path, body: object.json), on: server, &random, seed: seed)
    }
  }

  /// Repeats the content of one string, list or map.
  private func enlarged(_ value: Value, _ type: FieldType, _ random: inout SplitMix64) -> Value {
    let count = TestSettings.size(20, long: 300)
    switch (type, value) {
    case (.string, .string(let text)):
      return .string(ByteString(repeating: text + "a", count: 10 * count))
    case (.list(let inner), .array(let elements)) where !elements.isEmpty:
      if Bool.random(using: &random) { return .array(Array(repeating: elements[0], count: count)) }
      return .array([enlarged(elements[0], inner, &random)] + elements.dropFirst())
    case (.map, .object(let map)) where !map.isEmpty:
      return .object(.init(keepingLast: (0..<count).map { .init("k\($0)", map.members[0].value) }))
    case (.structure, .object(let object)):
      let members = object.members.filter { !["apiVersion", "kind", "metadata"].contains($0.name) }
      guard let member = members.randomElement(using: &random), let inner = type.member(member.name)
      else { return value }
      return value.with(member.name, enlarged(member.value, inner, &random))
    default: return value
    }
  }

  @Test("with nested CEL values", arguments: TestSettings.seeds(8, long: 500))
  func expressions(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    func choice(_ texts: ByteString...) -> ByteString {
      texts[.random(in: texts.indices, using: &random)]
    }
    var value = choice("[dyn(variables)]", "[object]", "[dyn(1)]")
    for _ in 0..<Int.random(in: 1...TestSettings.size(10, long: 60), using: &random) {
      value += ".map(a, \(choice("[[[[a]]]]", "[a, a]", "{1: a}", "optional.of(a)", "[a] + [a]")))"
    }
    let use = choice("a != a", "!(a in [a])", "[a, a].distinct() == []", #""%s".format([a]) == """#)
    var server = ObjectServer()
    let request = try server.policy(
      "Validating",
      "variables: [{name: v, expression: '\(value)'}], "
        + "validations: [{expression: 'dyn(variables.v).all(a, \(use))'}]")
    check(request, on: server, &random, seed: seed)
  }
}
