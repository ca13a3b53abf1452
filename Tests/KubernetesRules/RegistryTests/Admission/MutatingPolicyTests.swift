import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonFieldManager

@Suite("Mutating admission policies")
struct MutatingPolicyTests {
  /// Returns a server with a policy for pods and config maps, and a binding.
  /// - Parameter expressions: apply configurations, or JSON patches if they start with `[`.
  /// - Parameter more: additional fields of the policy's `spec`, each followed by a comma.
  private static func server(_ expressions: [ByteString], _ more: ByteString = "") throws
    -> ObjectServer
  {
    var server = ObjectServer()
    for object in [policy(expressions, more), binding] {
      let outcome = server.post(object)
      try #require(outcome.refusal == nil, "\(outcome.refusal?.message ?? "")")
    }
    return server
  }

  private static func policy(_ expressions: [ByteString], _ more: ByteString = "") -> Value {
    let mutations = expressions.map { expression in
      let isPatch = expression.hasPrefix("[")
      let change = Value.object(["expression": .string(expression)])
      return isPatch
        ? Value.object(["patchType": "JSONPatch", "jsonPatch": change])
        : Value.object(["patchType": "ApplyConfiguration", "applyConfiguration": change])
    }
    let policy = json(
      """
      {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingAdmissionPolicy",
       "metadata": {"name": "p"}, "spec": {\(more) "reinvocationPolicy": "Never",
         "matchConstraints": {"resourceRules": [{"operations": ["CREATE"], "apiGroups": [""],
           "apiVersions": ["v1"], "resources": ["pods", "configmaps"]}]}}}
      """)
    return policy.with("spec", policy["spec"]?.with("mutations", .array(mutations)))
  }

  private static let binding = json(
    """
    {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingAdmissionPolicyBinding",
     "metadata": {"name": "b"}, "spec": {"policyName": "p"}}
    """)

  private static let pod = json(
    """
    {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "m", "labels": {"a": "1"}},
     "spec": {"containers": [{"name": "c", "image": "i"}]}}
    """)

  private static let map = json(
    #"{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "m"}, "data": {"a": "1"}}"#)

  @Test("fields are applied where they are missing or differ, and lists are merged by their keys")
  func configuration() throws {
    var server = try Self.server([
      "Object{metadata: Object.metadata{labels: {'kind': object.kind}}}",
      """
      Object{spec: Object.spec{containers: [
        Object.spec.containers{name: 'c', imagePullPolicy: 'Never'},
        Object.spec.containers{name: 'side', image: object.metadata.labels.kind}]}}
      """,
    ])
    let outcome = server.post(Self.pod)
    #expect(outcome.status == 201, "\(outcome.refusal?.message ?? "")")
    #expect(outcome.received[path: "metadata", "labels"] == .object(["a": "1", "kind": "Pod"]))
    let containers = outcome.received.list("spec", "containers")
    #expect(containers.map { $0.string("image") } == ["i", "Pod"])
    #expect(containers.first?["imagePullPolicy"] == "Never")
    // An added container gets the same defaults and mounts as all others.
    #expect(containers.last?.list("volumeMounts").count == 1)
  }

  @Test("JSON patch operations are applied in order, and none if a test among them fails")
  func steps() throws {
    var server = try Self.server([
      "[JSONPatch{op: 'add', path: '/metadata/labels', value: {'x': 'y'}}]",
      "[JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b'), value: 'c'}]",
      """
      [JSONPatch{op: 'test', path: '/data/a', value: '2'},
       JSONPatch{op: 'remove', path: '/metadata/labels'}]
      """,
    ])
    let outcome = server.post(Self.map)
    #expect(outcome.status == 201, "\(outcome.refusal?.message ?? "")")
    #expect(outcome.received[path: "metadata", "labels"] == .object(["a/b": "c", "x": "y"]))
  }

  @Test("a failed mutation is rejected or ignored, according to the failure policy")
  func failures() throws {
    let list =
      "Object{spec: Object.spec{containers: [Object.spec.containers{name: 'c', args: ['x']}]}}"
    var strict = try Self.server([list])
    let refusal = strict.post(Self.pod).refusal
    #expect(
      refusal?.message
        == "policy 'p' with binding 'b' denied request: error applying patch: invalid "
        + "ApplyConfiguration: may not mutate atomic arrays, maps or structs: "
        + ".spec.containers[0].args")
    #expect(refusal?.code == 403 && refusal?.reason == "Invalid")
    var loose = try Self.server([list], #""failurePolicy": "Ignore","#)
    #expect(loose.post(Self.pod).status == 201)
  }

  @Test("match conditions and variables work as in other policies")
  func conditions() throws {
    var server = try Self.server(
      ["Object{metadata: Object.metadata{labels: {'n': variables.n}}}"],
      #"""
      "variables": [{"name": "n", "expression": "object.metadata.name + '-n'"}],
      "matchConditions": [{"name": "c", "expression": "object.kind == 'ConfigMap'"}],
      """#)
    #expect(server.post(Self.pod).received[path: "metadata", "labels"] == .object(["a": "1"]))
    #expect(server.post(Self.map).received[path: "metadata", "labels", "n"] == "m-n")
  }

  @Test(
    "a policy with expressions of the wrong type is rejected",
    arguments: [
      ("{'a': 1}", "must evaluate to Object but got map(string, int)"),
      ("[1]", "must evaluate to list(JSONPatch) but got list(int)"),
      ("Object{spec: Object.metadata{}}", "unexpected type name \"Object.metadata\""),
      ("[JSONPatch{op: 1}]", "expected type of field 'op' is 'string' but provided type is 'int'"),
      ("", "spec.mutations[0].applyConfiguration.expression: Required value"),
    ])
  func refusals(_ expression: ByteString, errorMessage: ByteString) {
    var server = ObjectServer()
    let message = server.post(Self.policy([expression])).refusal?.message ?? ""
    #expect(message.contains(errorMessage), "\(message)")
  }
}
