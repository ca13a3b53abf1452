import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonDocuments

@Suite("A pod that impersonates its node")
struct NodeImpersonationTests {
  @Test(
    "is allowed only for the node of its token, and for the granted requests",
    arguments: [
      ("system:serviceaccount:a:agent", "n1", "get", true),
      ("system:serviceaccount:a:agent", "n2", "get", false),
      ("system:serviceaccount:a:agent", "n1", "delete", false), ("ann", "n1", "get", false),
    ])
  func associatedNode(sender: ByteString, node: ByteString, verb: ByteString, isAllowed: Bool)
    throws
  {
    let role = try yaml(
      """
      {metadata: {name: r}, rules: [{apiGroups: [authentication.k8s.io], resources: [nodes], verbs: ['impersonate:associated-node']},
        {apiGroups: [''], resources: [pods], verbs: ['impersonate-on:associated-node:get']}]}
      """)
    let binding = try yaml(
      "{metadata: {name: r}, roleRef: {kind: ClusterRole, name: r}, subjects: [{kind: Group, name: g}]}"
    )
    var roles = RBACIndex()
    roles.update(Bytes("/registry/clusterroles/r".utf8), object: role)
    roles.update(Bytes("/registry/clusterrolebindings/r".utf8), object: binding)
    var user = UserInfo(sender, groups: ["g"])
    user.extra = [("authentication.kubernetes.io/node-name", ["n1"])]

    let impersonation = try #require(
      try Impersonation([("impersonate-user", "system:node:\(node)")]))
    let requester = try? impersonation.grant(
      for: AuthorizationAttributes(verb, "pods"), from: user, roles
    ).user
    #expect(requester?.node == (isAllowed ? node : nil))
  }
}
