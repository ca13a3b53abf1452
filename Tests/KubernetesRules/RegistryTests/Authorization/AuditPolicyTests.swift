import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAudit
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonRequests

@Suite("An audit policy")
struct AuditPolicyTests {
  private static func policy(_ rules: ByteString, _ fields: ByteString = "") throws -> AuditPolicy {
    try AuditPolicy(
      Bytes("{apiVersion: audit.k8s.io/v1, kind: Policy, \(fields)rules: [\(rules)]}".utf8))
  }

  /// Returns a policy's audit level for a request by ann, who is in the group devs.
  private static func level(
    _ policy: AuditPolicy, _ method: ByteString, _ target: ByteString, isKnown: Bool = true
  ) -> ByteString {
    let parts = target.split(separator: "?", maxSplits: 1).map(ByteString.init)
    let request = RequestAttributes(
      method: method, path: parts[0], QueryParameters(parts.count > 1 ? parts[1] : ""))
    let ann = UserInfo("ann", groups: ["devs"])
    return policy.rule(for: request, by: isKnown ? ann : nil)?.level.rawValue ?? "None"
  }

  @Test(
    "matches requests against its rules",
    arguments: [
      ("users: [ann]", "GET", "/api/v1/pods", true),
      ("users: [bob]", "GET", "/api/v1/pods", false),
      ("userGroups: [ops, devs]", "GET", "/api/v1/pods", true),
      ("userGroups: [ops]", "GET", "/api/v1/pods", false),
      ("verbs: [list]", "GET", "/api/v1/pods", true),
      ("verbs: [list]", "GET", "/api/v1/pods?watch=1", false),
      ("verbs: [get]", "GET", "/livez", true),
      ("resources: [{group: ''}]", "GET", "/api/v1/namespaces/a/pods/p/log", true),
      ("resources: [{group: ''}]", "GET", "/apis/apps/v1/deployments", false),
      ("resources: [{group: ''}]", "GET", "/livez", false),
      ("resources: [{resources: [pods]}]", "GET", "/api/v1/namespaces/a/pods/p", true),
      ("resources: [{resources: [pods]}]", "GET", "/api/v1/namespaces/a/pods/p/log", false),
      ("resources: [{resources: [pods/log]}]", "GET", "/api/v1/namespaces/a/pods/p/log", true),
      ("resources: [{resources: [pods/*]}]", "GET", "/api/v1/namespaces/a/pods/p/log", true),
      ("resources: [{resources: ['*/log']}]", "GET", "/api/v1/namespaces/a/pods/p/log", true),
      ("resources: [{resources: ['*/log']}]", "GET", "/api/v1/namespaces/a/pods/p", false),
      ("resources: [{resources: ['*']}]", "GET", "/api/v1/namespaces/a/pods/p/log", true),
      (
        "resources: [{resources: [pods], resourceNames: [p]}]", "GET",
        "/api/v1/pods?fieldSelector=metadata.name%3Dp", true
      ),
      (
        "resources: [{resources: [pods], resourceNames: [p]}]", "GET",
        "/api/v1/namespaces/a/pods/q", false
      ),
      ("namespaces: [a]", "GET", "/api/v1/namespaces/a/pods", true),
      ("namespaces: [a]", "GET", "/api/v1/nodes", false),
      ("namespaces: ['']", "GET", "/api/v1/nodes", true),
      ("nonResourceURLs: [/healthz*]", "GET", "/healthz/ping", true),
      ("nonResourceURLs: [/healthz]", "GET", "/healthz/ping", false),
      ("nonResourceURLs: ['*']", "GET", "/api/v1/nodes", false),
      ("nonResourceURLs: ['/api*']", "GET", "/api/v1", true),
    ])
  func rules(rule: ByteString, method: ByteString, target: ByteString, isAbout: Bool) throws {
    let policy = try Self.policy("{level: Request, \(rule)}")
    #expect(Self.level(policy, method, target) == (isAbout ? "Request" : "None"))
  }

  @Test("applies the first rule that matches a request")
  func order() throws {
    let policy = try Self.policy("{level: None, users: [ann]}, {level: Metadata}")
    #expect(Self.level(policy, "GET", "/api") == "None")
    #expect(Self.level(policy, "GET", "/api", isKnown: false) == "Metadata")
  }

  @Test(
    "is rejected if it would not work as written",
    arguments: [
      ("{level: Response}", "one of the levels None, Metadata, Request, RequestResponse"),
      ("{level: All}", "one of the levels None, Metadata, Request"),
      ("{}", "one of the levels"),
      ("{level: None, user: [ann]}", "a rule has no field user"),
      ("{level: None, users: ann}", "users is a list, not "),
      ("{level: None, users: [1]}", "users must contain strings, not a number"),
      ("{level: None, omitStages: [Begun]}", "omitStages may have RequestReceived"),
      ("{level: None, resources: [{group: apps/v1}]}", "apps/v1 is not an API group"),
      ("{level: None, resources: [{resourceNames: [a]}]}", "resourceNames need resources"),
      ("{level: None, nonResourceURLs: [livez]}", "livez must start with a slash"),
      ("{level: None, nonResourceURLs: ['/a*/b']}", "asterisk at its end"),
      ("{level: None, nonResourceURLs: [/a], namespaces: [a]}", "or about nonResourceURLs"),
      ("", "without rules"),
    ])
  func mistakes(rules: ByteString, errorMessage: ByteString) throws {
    let error = #expect(throws: SyntaxError.self) { try Self.policy(rules) }
    #expect(error?.message.contains(errorMessage) ?? false, "\(error?.message ?? "")")
  }

  @Test("is one document of its kind")
  func kind() {
    for text in ["", "kind: Policy", "[]", "{apiVersion: audit.k8s.io/v1beta1, kind: Policy}"] {
      #expect(throws: SyntaxError.self) { try AuditPolicy(Bytes(text.utf8)) }
    }
    let one = "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]\n"
    #expect(throws: Never.self) { try AuditPolicy(Bytes("---\n\(one)---\n".utf8)) }
    #expect(throws: SyntaxError.self) { try AuditPolicy(Bytes("\(one)---\n\(one)".utf8)) }
  }
}
