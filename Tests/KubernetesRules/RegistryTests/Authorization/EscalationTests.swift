import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonFieldManager

@Suite("Privilege escalation")
struct EscalationTests {
  private static let group = "rbac.authorization.k8s.io"

  /// Returns a server with a user who may write roles, and read pods.
  private static func server() throws -> ObjectServer {
    var server = ObjectServer()
    for text in [
      "{kind: ClusterRole, metadata: {name: writer}, rules: [{apiGroups: [\(group)], resources: ['*'], verbs: [create, update, patch]}, {apiGroups: [''], resources: [pods], verbs: [get]}]}",
      "{kind: ClusterRole, metadata: {name: secrets}, rules: [{apiGroups: [''], resources: [secrets], verbs: [get]}]}",
      "{kind: ClusterRole, metadata: {name: binder}, rules: [{apiGroups: [\(group)], resources: [clusterroles], resourceNames: [secrets], verbs: [bind]}]}",
      "{kind: ClusterRoleBinding, metadata: {name: writes}, roleRef: {kind: ClusterRole, name: writer}, subjects: [{kind: User, name: ann}, {kind: User, name: bea}]}",
      "{kind: ClusterRoleBinding, metadata: {name: binds}, roleRef: {kind: ClusterRole, name: binder}, subjects: [{kind: User, name: bea}]}",
    ] { try server.roles.apply(text) }
    return server
  }

  /// Posts an object as a user, and returns the error message, if any.
  private static func post(_ text: ByteString, as name: ByteString) throws -> ByteString? {
    var server = try server()
    server.requester = UserInfo(name, groups: [])
    server.isGuarded = true
    return server.post(try yaml(text).with("apiVersion", .string("\(group)/v1"))).refusal?.message
  }

  @Test("a role may grant only permissions that its author holds")
  func roles() throws {
    func role(_ resource: ByteString) -> ByteString {
      "{kind: Role, metadata: {name: r}, rules: [{apiGroups: [''], resources: [\(resource)], verbs: [get]}]}"
    }
    #expect(try Self.post(role("pods"), as: "ann") == nil)
    #expect(
      try Self.post(role("secrets"), as: "ann")
        == """
        roles.rbac.authorization.k8s.io "r" is forbidden: user "ann" (groups=["system:authenticated"]) is \
        attempting to grant RBAC permissions not currently held:
        {APIGroups:[""], Resources:["secrets"], Verbs:["get"]}
        """)
    let collector =
      "{kind: ClusterRole, metadata: {name: c}, rules: [], aggregationRule: {clusterRoleSelectors: [{matchLabels: {a: b}}]}}"
    #expect(
      try Self.post(collector, as: "ann")?.hasSuffix(
        "must have cluster-admin privileges to use the aggregationRule") ?? false)
  }

  @Test("a role may be bound by users who hold its permissions, or may bind it")
  func bindings() throws {
    func binding(_ role: ByteString) -> ByteString {
      "{kind: RoleBinding, metadata: {name: b}, roleRef: {apiGroup: \(Self.group), kind: ClusterRole, name: \(role)}, subjects: [{apiGroup: \(Self.group), kind: User, name: ann}]}"
    }
    #expect(try Self.post(binding("secrets"), as: "ann")?.contains("not currently held") ?? false)
    #expect(try Self.post(binding("secrets"), as: "bea") == nil)
    #expect(
      try Self.post(binding("gone"), as: "bea")
        == "rolebindings.rbac.authorization.k8s.io \"gone\" not found")
  }

  @Test("the check also covers permissions that a policy adds to a role")
  func mutation() throws {
    var server = try Self.server()
    for text in [
      """
      {"kind": "MutatingAdmissionPolicy", "metadata": {"name": "p"}, "spec": {
        "reinvocationPolicy": "Never", "matchConstraints": {"resourceRules": [{
          "operations": ["CREATE", "UPDATE"], "apiGroups": ["\(Self.group)"],
          "apiVersions": ["v1"], "resources": ["roles"]}]},
        "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression":
          "[JSONPatch{op: 'replace', path: '/rules', value: [{'apiGroups': [''], 'resources': ['secrets'], 'verbs': ['get']}]}]"}}]}}
      """,
      #"{"kind": "MutatingAdmissionPolicyBinding", "metadata": {"name": "b"}, "spec": {"policyName": "p"}}"#,
    ] {
      let object = json(text).with("apiVersion", "admissionregistration.k8s.io/v1")
      let outcome = server.post(object)
      try #require(outcome.refusal == nil, "\(outcome.refusal?.message ?? "")")
    }
    server.requester = UserInfo("ann", groups: [])
    server.isGuarded = true
    let role = json(
      """
      {"apiVersion": "\(Self.group)/v1", "kind": "Role", "metadata": {"name": "r"},
       "rules": [{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]}
      """)
    let refusal = server.post(role).refusal
    #expect(refusal?.message.contains("not currently held") ?? false, "\(refusal?.message ?? "")")
    #expect(server.get(role.withMetadata { $0["namespace"] = "default" }) == nil)
  }

  @Test("a policy cannot bypass read permissions by taking objects as parameters")
  func parameters() throws {
    var server = try Self.server()
    server.requester = UserInfo("ann", groups: [])
    server.isGuarded = true
    func post(_ text: ByteString) -> ByteString? {
      server.post(json(text).with("apiVersion", "admissionregistration.k8s.io/v1")).refusal?.message
    }
    func policy(_ kind: ByteString) -> ByteString {
      """
      {"kind": "ValidatingAdmissionPolicy", "metadata": {"name": "\(kind.lowercased())"}, "spec": {
        "paramKind": {"apiVersion": "v1", "kind": "\(kind)"},
        "matchConstraints": {"resourceRules": [{"operations": ["CREATE"], "apiGroups": [""],
          "apiVersions": ["v1"], "resources": ["configmaps"]}]},
        "validations": [{"expression": "true"}]}}
      """
    }
    func binding(_ policy: ByteString, _ name: ByteString) -> ByteString {
      """
      {"kind": "ValidatingAdmissionPolicyBinding", "metadata": {"name": "\(name)"}, "spec": {
        "policyName": "\(policy)", "validationActions": ["Deny"],
        "paramRef": {"name": "x", "namespace": "default", "parameterNotFoundAction": "Deny"}}}
      """
    }
    let refusal = post(policy("Secret"))
    #expect(
      refusal?.hasSuffix(
        """
        spec.paramKind: Forbidden: user &{ann  [system:authenticated] map[]} must have "get" \
        permission on all objects of the referenced paramKind (kind=Secret, apiVersion=v1)
        """) ?? false, "\(refusal ?? "")")
    #expect(post(policy("Pod")) == nil)
    #expect(post(binding("pod", "own")) == nil)
    server.isGuarded = false
    #expect(post(policy("Secret")) == nil)
    server.isGuarded = true
    let other = post(binding("secret", "other"))
    #expect(
      other?.hasSuffix(#"not have "get" permission on the object referenced by paramRef"#) ?? false,
      "\(other ?? "")")
  }

  @Test("only authorized users may impersonate another user")
  func impersonation() throws {
    var roles = RBACIndex()
    for text in [
      "{kind: ClusterRole, metadata: {name: any}, rules: [{apiGroups: ['', authentication.k8s.io], resources: [users, groups, uids, userextras/scope], resourceNames: [jane, team, '7', a], verbs: [impersonate]}]}",
      "{kind: ClusterRole, metadata: {name: some}, rules: [{apiGroups: [authentication.k8s.io], resources: [users], verbs: ['impersonate:user-info']}, {apiGroups: [''], resources: [pods], verbs: ['impersonate-on:user-info:list']}]}",
      "{kind: ClusterRoleBinding, metadata: {name: any}, roleRef: {kind: ClusterRole, name: any}, subjects: [{kind: User, name: ann}]}",
      "{kind: ClusterRoleBinding, metadata: {name: some}, roleRef: {kind: ClusterRole, name: some}, subjects: [{kind: User, name: bea}]}",
    ] { try roles.apply(text) }
    func found(
      _ sender: ByteString, _ verb: ByteString, _ headers: [(name: ByteString, value: ByteString)]
    ) -> Result<UserInfo?, APIError> {
      Result { () throws(APIError) in
        try Impersonation(headers)?.grant(
          for: AuthorizationAttributes(verb, "pods"), from: UserInfo(sender, groups: []), roles
        ).user
      }
    }
    let jane = (name: "impersonate-user", value: "jane")
    let all: [(name: ByteString, value: ByteString)] = [
      jane, ("impersonate-group", "team"), ("impersonate-uid", "7"),
      ("impersonate-extra-scope", "a"),
    ]
    let whole = try found("ann", "get", all).get()
    #expect(whole?.groups == ["team", "system:authenticated"] && whole?.uid == "7")
    #expect(whole?.extra.map(\.name) == ["scope"])
    #expect(throws: APIError.self) { try found("ann", "get", [("impersonate-user", "joe")]).get() }
    // Constrained impersonation allows only one action.
    #expect(try found("bea", "list", [jane]).get()?.name == "jane")
    let refusal = #expect(throws: APIError.self) { try found("bea", "get", [jane]).get() }
    #expect(
      refusal?.message
        == #"pods is forbidden: User "bea" cannot impersonate-on:user-info:get resource "pods" in API group "" at the cluster scope"#
    )
    #expect(try found("ann", "get", [("accept", "x")]).get() == nil)
    let nameless = #expect(throws: APIError.self) { try found("ann", "get", [all[1]]).get() }
    #expect(
      nameless?.message
        == #"requested &user.DefaultInfo{Name:"", UID:"", Groups:[]string{"team"}, Extra:map[string][]string(nil)} without impersonating a user name"#
    )
  }
}
