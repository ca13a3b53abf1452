import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization

@Suite("ABAC")
struct ABACTests {
  private static let ann = UserInfo("ann", groups: ["team"])
  private static let bob = UserInfo("bob", groups: [])
  private static let getPods = AuthorizationAttributes("get", "pods", namespace: "shop")

  private static func line(_ spec: ByteString) -> ByteString {
    #"{"apiVersion": "abac.authorization.kubernetes.io/v1beta1", "kind": "Policy", "spec": {\#(spec)}}"#
  }

  private static func file(_ text: ByteString) throws(ConfigurationField.Failure) -> ABACAuthorizer
  {
    try ABACAuthorizer(Bytes(text.utf8))
  }

  @Test(
    "a policy applies to the users who have both its user and its group",
    arguments: [
      (#""user": "ann", "#, ["ann"]),
      (#""group": "team", "#, ["ann"]),
      (#""user": "bob", "group": "team", "#, []),
      (#""user": "*", "#, ["ann", "bob"]),
      (#""user": "ann", "group": "*", "#, ["ann", "bob"]),
      (#""group": "system:unauthenticated", "#, ["system:anonymous"]),
      ("", []),
    ] as [(ByteString, [ByteString])])
  func subjects(subject: ByteString, allowed: [ByteString]) throws {
    let policies = try Self.file(Self.line(subject + #""namespace": "*", "resource": "*""#))
    let users = [Self.ann, Self.bob, .anonymous].filter { policies.allows(Self.getPods, to: $0) }
    #expect(users.map(\.name) == allowed)
  }

  @Test("a policy covers one resource with its subresources, in one group and namespace")
  func resources() throws {
    let policies = try Self.file(
      Self.line(#""user": "ann", "namespace": "shop", "resource": "pods", "readonly": true"#))
    let requests: [(AuthorizationAttributes, isAllowed: Bool)] = [
      (Self.getPods, true),
      (AuthorizationAttributes("watch", "pods", namespace: "shop"), true),
      (AuthorizationAttributes("get", "pods", subresource: "log", namespace: "shop"), true),
      (AuthorizationAttributes("delete", "pods", namespace: "shop"), false),
      (AuthorizationAttributes("list", "pods"), false),
      (AuthorizationAttributes("get", "secrets", namespace: "shop"), false),
      (
        AuthorizationAttributes("get", "pods", apiGroup: "metrics.k8s.io", namespace: "shop"), false
      ),
      (AuthorizationAttributes("get", path: "/api"), false),
    ]
    for (request, isAllowed) in requests {
      #expect(policies.allows(request, to: Self.ann) == isAllowed, "\(request)")
    }
  }

  @Test("a path ends with a wildcard, or is exact")
  func paths() throws {
    let lines = ["/logs/*", "/version"].map {
      Self.line(#""user": "ann", "nonResourcePath": "\#($0)""#)
    }
    let policies = try Self.file(lines.joined(separator: "\n"))
    let allowed = ["/logs", "/logs/", "/logs/a/b", "/version", "/version/"].filter {
      policies.allows(AuthorizationAttributes("post", path: $0), to: Self.ann)
    }
    #expect(allowed == ["/logs/", "/logs/a/b", "/version"])
  }

  @Test("in an unversioned policy, an absent field matches everything")
  func unversioned() throws {
    let policies = try Self.file(#"{"namespace": "shop"}"#)
    let scale = AuthorizationAttributes("patch", "deployments", apiGroup: "apps", namespace: "shop")
    #expect(policies.allows(scale, to: Self.bob))
    #expect(!policies.allows(scale, to: .anonymous))
    #expect(!policies.allows(AuthorizationAttributes("get", path: "/api"), to: Self.bob))
  }

  @Test("a file may have a byte order mark, comments, empty lines and Windows' line ends")
  func savedFile() throws {
    let policies = try Self.file("\u{FEFF}# Readers\r\n\r\n  {\"user\": \"ann\"}\r\n")
    #expect(policies.allows(Self.getPods, to: Self.ann))
  }

  @Test(
    "a mistake is refused with its line, because it could allow more than was meant",
    arguments: [
      (line(#""user": "ann", "readOnly": true"#), "spec.readOnly is not a supported field"),
      (line(#""user": "ann", "readonly": "true""#), "spec.readonly must be true or false"),
      (line("").replacing("Policy", with: "policy"), "kind is policy"),
      (line("").replacing("v1beta1", with: "v1"), "apiVersion is"),
      (#"{"spec": {"user": "ann"}}"#, "apiVersion is required"),
      (#"{"usr": "ann"}"#, "usr is not a supported field"),
      ("{", "one whole JSON object"),
      ("null", "one whole JSON object"),
      (#"{"user": "ann"}, {"user": "bob"}"#, "one whole JSON object"),
    ] as [(ByteString, ByteString)])
  func mistakes(text: ByteString, message: ByteString) throws {
    let error = try #require(throws: ConfigurationField.Failure.self) {
      try Self.file("# Policies\n" + text)
    }
    #expect(error.description.hasPrefix("line 2: " + message))
  }

  @Test("a user sees the rules of ABAC, but cannot pass them on with a role")
  func union() throws {
    let policies = try Self.file(#"{"user": "ann", "resource": "secrets", "readonly": true}"#)
    let roles = RBACIndex()
    let union = UnionAuthorizer([roles, policies], roles: roles)

    let listed = union.effectiveRules(for: Self.ann, in: "shop").rules
    let rule = PolicyRule(
      verbs: ["get", "list", "watch"], apiGroups: ["*"], resources: ["secrets"])
    #expect(listed == [rule])
    #expect(union.rules(for: Self.ann, in: "shop").rules.isEmpty)
    #expect(union.reason(for: Self.getPods, of: Self.ann) == "No policy matched.")
  }
}
