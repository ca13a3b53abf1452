import KeelsonAccessReview
import KeelsonAuthorization
import KeelsonDocuments
import KeelsonPrimitives
import Testing

@Suite("The rules that allow nothing")
struct RuleEffectTests {
  private static let crds: ByteString = """
    [\(crd("widgets", "Widget", "Namespaced")), \(crd("profiles", "Profile", "Cluster"))]
    """

  private static func crd(_ plural: ByteString, _ kind: ByteString, _ scope: ByteString)
    -> ByteString
  {
    """
    {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: \(plural).example.com},
     spec: {group: example.com, scope: \(scope), names: {plural: \(plural), kind: \(kind)},
       versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}
    """
  }

  private func parse(_ text: ByteString) throws -> Value {
    try OrderedValue(yaml: Bytes(text.utf8), limits: DocumentLimits()).value
  }

  private func messages(_ fields: Value) async throws -> [ByteString] {
    let items = try await ReviewCase(fields: fields).access().findings().report.items
    return items.filter { $0["check"] == "no-effect" }.map { $0.string("message") }
  }

  /// - Parameter grants: as in `cases.yaml`. A key with a namespace makes a Role.
  private func messages(ofGrants grants: ByteString) async throws -> [ByteString] {
    try await messages(parse("{objects: \(Self.crds), grants: {\(grants)}}"))
  }

  private func messages(ofRules rules: [Value]) async throws -> [ByteString] {
    let role = try parse(
      "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: r}}")
    return try await messages(.object(["objects": .array([role.with("rules", .array(rules))])]))
  }

  @Test(
    "are reported with their cause",
    arguments: [
      ("a: 'get pods,pods/*'", #""pods/*": RBAC takes this * literally"#),
      ("a: 'get pods *.k8s.io'", "literally"),
      ("a: 'get secrets core app-*'", #"the name "app-*""#),
      ("a: get deployments", #"did you mean deployments in "apps"?"#),
      ("a: get deployments apps/v1", #"did you mean deployments in "apps"?"#),
      ("a: get ingresses extensions", #"did you mean ingresses in "networking.k8s.io"?"#),
      ("a: get services networking.k8s.io", #"did you mean services in ""?"#),
      ("a: impersonate users rbac.authorization.k8s.io", #"did you mean users in ""?"#),
      ("a: get widgets", #"did you mean widgets in "example.com"?"#),
      ("a: get Widget example.com", #"did you mean widgets in "example.com"?"#),
      ("a: get pod", #"did you mean pods in ""?"#),
      ("a: get pods/logs", #"did you mean pods/log in ""?"#),
      ("a: create pods/port-forward", #"did you mean pods/portforward in ""?"#),
      ("a: 'get * v1'", "no such resource"),
      ("a: 'get,lsit pods'", #"the verb "lsit""#),
      ("a: 'create,get configmaps core lock'", "a POST has no name"),
      ("a: deletecollection secrets core old", "that request has no name"),
      ("a default: 'get pods,nodes'", #""nodes": it is cluster-scoped"#),
      ("a default: list namespaces", "cluster-scoped"),
      ("a default: impersonate users", "cluster-scoped"),
      ("a default: create tokenreviews authentication.k8s.io", "cluster-scoped"),
      ("a default: get profiles example.com", "cluster-scoped"),
    ] as [(ByteString, ByteString)])
  func defects(grants: ByteString, cause: ByteString) async throws {
    let found = try await messages(ofGrants: grants)
    #expect(found.map { $0.contains(cause) } == [true], "\(found)")
  }

  @Test(
    "are not suspected in what an extension may define, or in what takes effect",
    arguments: [
      "a: ['get gadgets example.com', 'own widgets example.com', 'get pods metrics.k8s.io']",
      "a: ['get,update */scale *', 'get nodes/metrics', 'update pods/finalizers', 'get * other.example']",
      "a: ['impersonate users,groups', 'impersonate userextras/scopes authentication.k8s.io']",
      "a: 'approve,sign signers certificates.k8s.io example.com/*'",
      "a: ['impersonate:serviceaccount serviceaccounts authentication.k8s.io', 'impersonate-on:user-info:get pods']",
      "a: ['use podsecuritypolicies policy', 'request-serviceaccounts-token-audience vault']",
      "a: ['create bindings', 'create subjectaccessreviews authorization.k8s.io', 'read history keelson.dev']",
      "a: ['create,patch configmaps core lock', 'create pods/exec core web-0', 'list,watch secrets core tls']",
      "a default: ['get namespaces', 'bind clusterroles rbac.authorization.k8s.io view', 'get nodes *']",
      "a default: ['use profiles example.com', 'create localsubjectaccessreviews authorization.k8s.io']",
    ] as [ByteString])
  func soundRules(grants: ByteString) async throws {
    #expect(try await messages(ofGrants: grants) == [])
  }

  @Test(
    "are left out if another role makes up for them",
    arguments: [
      "a default: create configmaps core lock, a: patch configmaps",
      "a default: get ingressclasses networking.k8s.io, a: get ingressclasses networking.k8s.io",
    ] as [ByteString])
  func otherRole(grants: ByteString) async throws {
    #expect(try await messages(ofGrants: grants) == [])
  }

  @Test("include URLs that no request has")
  func urls() async throws {
    let rules = [
      PolicyRule(
        verbs: ["get", "list"], nonResourceURLs: ["/metrics", "/logs/*", "*", "healthz", "/*/x"]),
      PolicyRule(verbs: ["list"], nonResourceURLs: ["/version"]),
    ]
    let parts = try await messages(ofRules: rules.map(\.value)).map { $0.split(separator: "\"")[1] }
    #expect(parts.map(ByteString.init) == ["healthz", "/*/x", "/version"])
  }

  @Test("are, in copies of the default roles, only those for the group extensions")
  func defaultRoles() async throws {
    let rules = BootstrapPolicy.items.flatMap { PolicyRule.all(of: $0.object) }
    try #require(rules.count > 200)
    let current = rules.filter { $0.apiGroups != ["extensions"] }
    #expect(try await messages(ofRules: current.map(\.value)) == [])
  }
}
