import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonKinds

@Suite("Validating admission policies")
struct AdmissionPolicyTests {
  /// Returns a server with a policy for config maps, and a binding.
  /// - Parameter spec: additional fields of the policy's `spec`, each followed by a comma.
  /// - Parameter binding: additional fields of the binding's `spec`, in the same format.
  private static func server(
    _ spec: ByteString, binding: ByteString = "", actions: ByteString = #""Deny""#,
    rule: ByteString = #""apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"]"#
  ) throws -> ObjectServer {
    var server = ObjectServer()
    server.requester = .administrator("admin")
    let policy = server.post(policy(spec, rule: rule))
    try #require(policy.refusal == nil, "\(policy.refusal?.message ?? "")")
    let bound = server.post(
      json(
        """
        {"apiVersion": "admissionregistration.k8s.io/v1",
         "kind": "ValidatingAdmissionPolicyBinding", "metadata": {"name": "b"},
         "spec": {\(binding) "policyName": "p", "validationActions": [\(actions)]}}
        """))
    try #require(bound.refusal == nil, "\(bound.refusal?.message ?? "")")
    return server
  }

  private static func policy(
    _ spec: ByteString,
    rule: ByteString = #""apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"]"#
  ) -> Value {
    json(
      """
      {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy",
       "metadata": {"name": "p"}, "spec": {\(spec) "matchConstraints": {"resourceRules":
         [{"operations": ["*"], \(rule)}]}}}
      """)
  }

  private static func map(_ name: ByteString, _ data: ByteString = "", labels: ByteString = "")
    -> Value
  {
    json(
      """
      {"apiVersion": "v1", "kind": "ConfigMap",
       "metadata": {"name": "\(name)", "labels": {\(labels)}}, "data": {\(data)}}
      """)
  }

  private static let prefix =
    "configmaps \"m\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'b' denied request: "

  private func message(_ outcome: ObjectServer.Outcome) -> ByteString {
    let message = outcome.refusal?.message ?? ""
    return message.hasPrefix(Self.prefix)
      ? ByteString(message.dropFirst(Self.prefix.count)) : message
  }

  @Test("a request that fails a validation is denied, with its message and reason")
  func denial() throws {
    var server = try Self.server(
      #"""
      "validations": [
        {"expression": "!has(object.data) || object.data.?a.orValue('') != 'x'"},
        {"expression": "object.metadata.name != 'b'", "message": " no b ", "reason": "Forbidden"},
        {"expression": "object.data.?a != optional.of('y')", "message": "other",
         "messageExpression": "'not ' + object.data.a + ' for ' + request.userInfo.username"}],
      """#)
    #expect(server.post(Self.map("m", #""a": "1""#)).status == 201)
    _ = server.handle(.init(method: "DELETE", path: "/api/v1/namespaces/default/configmaps/m"))
    let plain = server.post(Self.map("m", #""a": "x""#))
    #expect(plain.status == 422 && plain.refusal?.reason == "Invalid")
    #expect(
      message(plain) == "failed expression: !has(object.data) || object.data.?a.orValue('') != 'x'")
    let named = server.post(Self.map("b", #""a": "1""#))
    #expect(named.status == 403 && named.refusal?.reason == "Forbidden")
    #expect(named.refusal?.message.hasSuffix("denied request: no b") == true)
    #expect(named.refusal?.details?.causes.first?.message.hasPrefix("ValidatingAdm") == true)
    #expect(message(server.post(Self.map("m", #""a": "y""#))) == "not y for admin")
  }

  @Test("updates see both objects, deletions the old one, and subresources are matched by name")
  func operations() throws {
    var server = try Self.server(
      #"""
      "validations": [{"expression":
        "request.operation != 'UPDATE' || oldObject.data.a != object.data.a", "message": "same"},
        {"expression": "request.operation != 'DELETE' || oldObject.data.a != 'keep'"},
        {"expression": "request.operation == 'DELETE' || object != null"}],
      """#)
    #expect(server.post(Self.map("m", #""a": "1""#)).status == 201)
    let path = "/api/v1/namespaces/default/configmaps/m"
    func put(_ data: ByteString) -> ObjectServer.Outcome {
      server.handle(.init(method: "PUT", path: path, body: Self.map("m", data).json))
    }
    #expect(message(put(#""a": "1""#)) == "same")
    #expect(put(#""a": "keep""#).status == 200)
    #expect(server.handle(.init(method: "DELETE", path: path)).status == 422)
    #expect(put(#""a": "2""#).status == 200)
    #expect(server.handle(.init(method: "DELETE", path: path)).status == 200)
  }

  @Test("the scale of a deployment is an object of its own")
  func parts() throws {
    var server = try Self.server(
      #""validations": [{"expression": "object.kind == 'Scale' && object.spec.replicas < 5"}],"#,
      rule: #""apiGroups": ["apps"], "apiVersions": ["*"], "resources": ["*/scale"]"#)
    let deployment = json(
      """
      {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "d"}, "spec":
        {"replicas": 9, "selector": {"matchLabels": {"a": "b"}}, "template":
          {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "i"}]}}}}
      """)
    #expect(server.post(deployment).status == 201)
    func scale(_ replicas: Int) -> Int {
      server.handle(
        .init(
          method: "PATCH", path: "/apis/apps/v1/namespaces/default/deployments/d/scale",
          body: Bytes("{\"spec\": {\"replicas\": \(replicas)}}".utf8),
          contentType: "application/merge-patch+json")
      ).status
    }
    #expect(scale(7) == 422)
    #expect(scale(3) == 200)
  }

  @Test("match conditions and selectors decide whether a policy is evaluated")
  func matching() throws {
    let validation = #""validations": [{"expression": "false"}],"#
    var conditions = try Self.server(
      validation
        + #""matchConditions": [{"name": "a", "expression": "object.metadata.name == 'm'"}],"#)
    #expect(conditions.post(Self.map("other")).status == 201)
    #expect(conditions.post(Self.map("m")).status == 422)
    var selected = try Self.server(
      validation,
      binding: #""matchResources": {"objectSelector": {"matchLabels": {"a": "b"}}},"#)
    #expect(selected.post(Self.map("other")).status == 201)
    #expect(selected.post(Self.map("m", labels: #""a": "b""#)).status == 422)
    var excluded = try Self.server(
      validation,
      binding: #"""
        "matchResources": {"namespaceSelector": {"matchExpressions":
          [{"key": "kubernetes.io/metadata.name", "operator": "In", "values": ["default"]}]},
          "excludeResourceRules": [{"operations": ["CREATE"], "apiGroups": ["*"],
            "apiVersions": ["*"], "resources": ["*"], "resourceNames": ["other"]}]},
        """#)
    #expect(excluded.post(Self.map("other")).status == 201)
    #expect(excluded.post(Self.map("m")).status == 422)
    let elsewhere = Self.map("m").withMetadata { $0["namespace"] = "kube-public" }
    #expect(excluded.post(elsewhere).status == 201)
  }

  @Test("an object in another version is presented in the version that the rule names")
  func equivalents() throws {
    var server = try Self.server(
      #"""
      "validations": [{"expression": "object.apiVersion == 'autoscaling/v1' &&
        object.spec.targetCPUUtilizationPercentage == 70 && request.kind.version == 'v1' &&
        request.requestKind.version == 'v2'"}],
      """#.replacing("\n", with: " "),
      rule: #""apiGroups": ["autoscaling"], "apiVersions": ["v1"], "resources": ["*"]"#)
    let scaler = json(
      """
      {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "h"},
       "spec": {"maxReplicas": 3, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment",
         "name": "d"}, "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target":
           {"type": "Utilization", "averageUtilization": 70}}}]}}
      """)
    let outcome = server.post(scaler)
    #expect(outcome.status == 201, "\(outcome.refusal?.message ?? "")")
  }

  @Test("parameters are found by name or selector, and may be missing only if that is allowed")
  func parameters() throws {
    let policy = #"""
      "paramKind": {"apiVersion": "v1", "kind": "Secret"},
      "validations": [{"expression": "object.data.a != params.metadata.labels.no"}],
      """#
    func secret(_ name: ByteString, _ value: ByteString) -> Value {
      json(
        """
        {"apiVersion": "v1", "kind": "Secret",
         "metadata": {"name": "\(name)", "labels": {"no": "\(value)", "for": "a"}}}
        """)
    }
    var named = try Self.server(
      policy, binding: #""paramRef": {"name": "s", "parameterNotFoundAction": "Deny"},"#)
    #expect(
      message(named.post(Self.map("m", #""a": "x""#)))
        == "failed to configure binding: no params found for policy binding with `Deny` "
        + "parameterNotFoundAction")
    #expect(named.post(secret("s", "x")).status == 201)
    #expect(named.post(Self.map("m", #""a": "x""#)).status == 422)
    #expect(named.post(Self.map("m", #""a": "y""#)).status == 201)
    var selected = try Self.server(
      policy,
      binding: #"""
        "paramRef": {"selector": {"matchLabels": {"for": "a"}}, "parameterNotFoundAction": "Allow"},
        """#)
    #expect(selected.post(Self.map("m", #""a": "x""#)).status == 201)
    #expect(selected.post(secret("s", "y")).status == 201)
    #expect(selected.post(secret("t", "z")).status == 201)
    #expect(selected.post(Self.map("n", #""a": "z""#)).status == 422)
    #expect(selected.post(Self.map("n", #""a": "w""#)).status == 201)
  }

  @Test("a parameter kind that the crash guard skips is no failure that a policy can ignore")
  func skippedParameterKind() throws {
    var server = try Self.server(
      #"""
      "paramKind": {"apiVersion": "a.example/v1", "kind": "Box"}, "failurePolicy": "Ignore",
      "validations": [{"expression": "params.allows == true"}],
      """#, binding: #""paramRef": {"name": "b", "parameterNotFoundAction": "Deny"},"#)
    #expect(server.post(Self.map("m")).status == 201)
    server.kinds.skippedGroups = ["a.example"]
    #expect(server.post(Self.map("n")).status == 422)
  }

  @Test("variables are evaluated lazily, and once")
  func variables() throws {
    var server = try Self.server(
      #"""
      "variables": [{"name": "missing", "expression": "object.data.missing"},
        {"name": "size", "expression": "size(object.data)"},
        {"name": "isLarge", "expression": "variables.size > 2"}],
      "validations": [{"expression": "!variables.isLarge || variables.missing == 'x'"}],
      """#)
    #expect(server.post(Self.map("small", #""a": "1""#)).status == 201)
    #expect(
      message(server.post(Self.map("m", #""a": "1", "b": "2", "c": "3""#)))
        == "expression '!variables.isLarge || variables.missing == 'x'' resulted in error: "
        + "no such key: missing")
  }

  @Test("an evaluation error follows the failure policy")
  func failures() throws {
    let validation = #""validations": [{"expression": "object.data.a == 'x'"}],"#
    var strict = try Self.server(validation)
    #expect(
      message(strict.post(Self.map("m", #""b": "1""#)))
        == "expression 'object.data.a == 'x'' resulted in error: no such key: a")
    var loose = try Self.server(validation + #""failurePolicy": "Ignore","#)
    #expect(loose.post(Self.map("m")).status == 201)
    #expect(loose.post(Self.map("n", #""a": "y""#)).status == 422)
  }

  @Test("a creation has no old object, whose fields are absent", arguments: ["Fail", "Ignore"])
  func missingOldObject(failurePolicy: ByteString) throws {
    let expression: ByteString = "has(oldObject.data) || oldObject.?data.a == object.?data.a"
    var server = try Self.server(
      #""validations": [{"expression": "\#(expression)"}], "failurePolicy": "\#(failurePolicy)","#)

    #expect(server.post(Self.map("n", #""b": "1""#)).status == 201)
    #expect(message(server.post(Self.map("m", #""a": "1""#))) == "failed expression: \(expression)")
  }

  @Test("evaluation stops when a policy exceeds its cost limit")
  func cost() throws {
    let loops = "[0,1,2,3,4,5,6,7,8,9].all(a, [0,1,2,3,4,5,6,7,8,9].all(b, "
    let expression =
      ByteString(repeating: loops, count: 4) + "true" + ByteString(repeating: "))", count: 4)
    let validations = Array(repeating: "{\"expression\": \"\(expression)\"}", count: 12)
    var server = try Self.server("\"validations\": [\(validations.joined(separator: ", "))],")
    #expect(message(server.post(Self.map("m"))).hasPrefix("validation failed due to running out"))
  }

  @Test("a denial may be a warning, or invisible to the client")
  func actions() throws {
    let validation = #""validations": [{"expression": "false", "message": "no"}],"#
    var warned = try Self.server(validation, actions: #""Warn", "Audit""#)
    let outcome = warned.post(Self.map("m"))
    #expect(
      outcome.status == 201
        && outcome.warnings == [
          "Validation failed for ValidatingAdmissionPolicy 'p' with binding 'b': no"
        ])
    var noted = try Self.server(validation, actions: #""Audit""#)
    #expect(noted.post(Self.map("m")).warnings.isEmpty)
  }

  @Test("a policy with invalid expressions is rejected")
  func refusals() throws {
    var server = ObjectServer()
    func errorMessage(_ spec: ByteString) -> ByteString {
      let message = server.post(Self.policy(spec)).refusal?.message ?? ""
      return message.split(separator: " is invalid: ", maxSplits: 1).last.map(ByteString.init) ?? ""
    }
    #expect(
      errorMessage(#""validations": [{"expression": "request.nme == 'a'"}],"#)
        == "spec.validations[0].expression: Invalid value: \"request.nme == 'a'\": compilation "
        + "failed: ERROR: <input>:1:8: undefined field 'nme'\n | request.nme == 'a'\n | .......^")
    #expect(
      errorMessage(#""validations": [{"expression": "1 + 1"}],"#).hasSuffix(
        "must evaluate to bool but got int"))
    let request = "authorizer.group('').resource('pods').check('get').reason()"
    #expect(
      errorMessage(#""validations": [{"expression": "true", "messageExpression": "\#(request)"}],"#)
        .contains(
          "undeclared reference to 'authorizer'"))
    #expect(
      errorMessage(#""validations": [{"expression": "params.a == 1"}],"#).contains(
        "undeclared reference to 'params'"))
    #expect(
      errorMessage(
        #""variables": [{"name": "a-b", "expression": "1"}], "validations": [{"expression": "true"}],"#
      ).contains(
        "spec.variables[0].name: Invalid value: \"a-b\": name is not a valid CEL identifier"))
  }

  @Test("an invalid policy that another server stored follows its failure policy")
  func unknownExpressions() throws {
    for (failurePolicy, status) in [("Fail", 422), ("Ignore", 201)] {
      var server = try Self.server(#""validations": [{"expression": "true"}],"#)
      let policy = Self.policy(
        "\"failurePolicy\": \"\(failurePolicy)\", "
          + #""validations": [{"expression": "future.function(object)"}],"#)
      try server.put(policy)
      #expect(server.post(Self.map("m")).status == status)
    }
  }

  @Test("policies do not apply to policies, and to nothing once they are deleted")
  func removal() throws {
    var server = try Self.server(
      #""validations": [{"expression": "false"}],"#,
      rule: #""apiGroups": ["*"], "apiVersions": ["*"], "resources": ["*"]"#)
    #expect(server.post(Self.map("m")).status == 422)
    let path = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies/p"
    #expect(server.handle(.init(method: "DELETE", path: path)).status == 200)
    server.policies = server.policies.updated([])
    #expect(server.post(Self.map("m")).status == 201)
  }
}
