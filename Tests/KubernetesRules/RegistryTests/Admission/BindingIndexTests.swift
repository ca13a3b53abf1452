import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("The index of policy bindings")
struct BindingIndexTests {
  private struct Dice {
    var random: SplitMix64

    mutating func pick<Item>(_ items: [Item]) -> Item {
      items[Int.random(in: items.indices, using: &random)]
    }

    mutating func labels(_ values: [Value?]) -> Value {
      Value.emptyObject.with("a", pick(values)).with("b", pick(values))
    }

    mutating func object() -> Value? {
      let labels = labels([nil, .string(""), .string("x"), .string("y"), .integer(1)])
      return pick([true, true, false]) ? .object(["metadata": .object(["labels": labels])]) : nil
    }

    mutating func selector() -> Value? {
      let expression: Value.Object = [
        "key": .string(pick(["a", "b"])),
        "operator": .string(pick(["In", "In", "NotIn", "Exists", "DoesNotExist"])),
        "values": json(pick(["[]", #"["x"]"#, #"["x", "y", "x"]"#, #"[""]"#])),
      ]
      let selector: Value.Object = [
        "matchLabels": labels([nil, nil, nil, .string(""), .string("x"), .string("y")]),
        "matchExpressions": .array(pick([true, false]) ? [.object(expression)] : []),
      ]
      return pick([true, true, false]) ? .object(selector) : nil
    }
  }

  private static func request(
    _ type: ResourceType, name: ByteString = "n", _ object: Value?, old: Value? = nil
  ) -> AdmissionAttributes {
    let target = WriteTarget(
      type: type, version: "v1", namespace: type.isNamespaced ? "shop" : nil, name: name,
      kinds: .kubernetes, options: WriteOptions(), stamp: RequestStamp(seconds: 0, random: 0))
    return AdmissionAttributes(
      operation: .update, target: target, kind: GroupVersionKind(apiVersion: "v1", kind: type.kind),
      object: object, old: old)
  }

  @Test("finds the bindings that a scan finds, in the same order", arguments: [1, 2, 3])
  func againstScan(seed: UInt64) {
    var dice = Dice(random: SplitMix64(seed: seed))
    let bindings = (0..<40).map { number in
      let scope = Value.emptyObject.with("namespaceSelector", dice.selector())
        .with("objectSelector", dice.selector())
      return PolicyBinding(
        json(#"{"metadata": {"name": "b\#(number)"}}"#).with(
          "spec", .object(["matchResources": scope])))
    }
    let index = BindingIndex(bindings)
    var outcomes: Set<[ByteString]> = []
    for step in 0..<150 {
      let request = Self.request(
        dice.pick([.pods, .namespaces, .nodes]), name: dice.pick(["n", "n", ""]), dice.object(),
        old: dice.object())
      let namespace = dice.object()
      let scanned = bindings.filter { $0.matcher.match(request, in: namespace) != nil }.map(\.name)
      #expect(
        index.matching(request, in: namespace).map(\.name) == scanned, "seed \(seed), step \(step)")
      outcomes.insert(scanned)
    }
    #expect(outcomes.count > 20)
  }

  private static func binding(_ name: Int, tenant: Int) -> Value {
    json(
      """
      {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicyBinding",
       "metadata": {"name": "b\(name)"}, "spec": {"policyName": "p", "validationActions": ["Deny"],
         "paramRef": {"name": "t\(tenant)", "parameterNotFoundAction": "Allow"}, "matchResources":
           {"namespaceSelector": {"matchLabels": {"env": "prod", "tenant": "t\(tenant)"}}}}}
      """)
  }

  private static let namespace = json(#"{"metadata": {"labels": {"env": "prod", "tenant": "t3"}}}"#)

  @Test("tests no binding of another tenant, although all share a label")
  func rarestLabel() {
    let index = BindingIndex((0..<100).map { PolicyBinding(Self.binding($0, tenant: $0)) })
    let candidates = index.candidates(for: Self.request(.pods, .emptyObject), in: Self.namespace)
    #expect(candidates.map(\.name) == ["b3"])
  }

  @Test("has only the parameters of matching bindings read, once, and no failed read ignored")
  func parameters() throws {
    var server = ObjectServer()
    server.requester = .administrator("admin")
    let policy = json(
      """
      {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy",
       "metadata": {"name": "p"}, "spec": {"failurePolicy": "Ignore",
         "paramKind": {"apiVersion": "v1", "kind": "ConfigMap"},
         "validations": [{"expression": "false"}], "matchConstraints": {"resourceRules":
           [{"operations": ["*"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"]}]}}}
      """)
    for object in [policy] + (0..<10).map({ Self.binding($0, tenant: $0 / 2) }) {
      #expect(server.post(object).status == 201)
    }
    var policies = server.policies
    let request = Self.request(.pods, .emptyObject)
    // The namespace, and the parameters of five tenants.
    #expect(policies.requiredKeys(request.target, nil, [.update]).count == 6)

    let keys = Mutex<[Bytes]>([])
    policies.parameterReader = ParameterReader { query in
      keys.withLock { $0.append(query.key) }
      return .success([])
    }
    #expect(policies.requiredKeys(request.target, nil, [.update]).count == 1)
    _ = try policies.validate(request, in: Self.namespace, [:], auditingTo: nil)
    let read = keys.withLock { $0 }
    #expect(read == [Bytes("/registry/configmaps/shop/t3".utf8)])

    let failure = APIError.internalError("no key")
    policies.parameterReader = ParameterReader { _ in .failure(failure) }
    #expect(throws: failure) {
      try policies.validate(request, in: Self.namespace, [:], auditingTo: nil)
    }
  }
}
