import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonDocuments

@Suite("Explanations of authorization decisions")
struct AccessExplanationTests {
  private static func index() throws -> RBACIndex {
    var index = RBACIndex()
    for text in [
      "{kind: ClusterRole, metadata: {name: reader}, rules: [{apiGroups: [''], resources: [pods], verbs: [get, list]}]}",
      "{kind: Role, metadata: {name: one, namespace: shop}, rules: [{apiGroups: [''], resources: [secrets], resourceNames: [key], verbs: [get]}]}",
      "{kind: RoleBinding, metadata: {name: read, namespace: shop}, roleRef: {kind: ClusterRole, name: reader}, subjects: [{kind: Group, name: devs}]}",
      "{kind: RoleBinding, metadata: {name: one, namespace: shop}, roleRef: {kind: Role, name: one}, subjects: [{kind: User, name: ann}]}",
      "{kind: ClusterRoleBinding, metadata: {name: lost}, roleRef: {kind: ClusterRole, name: gone}, subjects: [{kind: User, name: ann}]}",
    ] { try index.apply(text) }
    return index
  }

  private static func lines(_ verb: ByteString, _ resource: ByteString, _ groups: ByteString...)
    throws
    -> [ByteString]
  {
    let request = AuthorizationAttributes(verb, resource, name: "x", namespace: "shop")
    let ann = UserInfo("ann", groups: groups)
    let explanation = AccessExplanation(request, by: ann, try index())
    #expect(explanation.isAllowed == (try index()).allows(request, to: ann))
    return explanation.lines
  }

  @Test("show what a kubelet may do for its own node, and why not for another one")
  func nodes() throws {
    var nodes = NodeIndex()
    let pod = try yaml(
      "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {nodeName: n1, serviceAccountName: a}}"
    )
    nodes.update(ResourceType.builtIn("pods").key(namespace: "shop", name: "p"), pod.json)
    let request = AuthorizationAttributes("get", "serviceaccounts", name: "a", namespace: "shop")
    for (node, isAllowed) in [("n1", true), ("n2", false)] {
      let kubelet = UserInfo("system:node:\(node)", groups: ["system:nodes"])
      let found = AccessExplanation(request, by: kubelet, RBACIndex(), nodes)
      #expect(found.isAllowed == isAllowed)
      #expect(found.lines.count == 1)
      #expect(
        found.lines[0].hasSuffix(
          isAllowed
            ? "no role for this" : "no relationship found between node 'n2' and this object"))
    }
  }

  @Test("name the binding and the rule, or the closest matches and what they lack")
  func lines() throws {
    let reader = #"RoleBinding "read/shop" of ClusterRole "reader" to Group "devs""#
    #expect(
      try Self.lines("get", "pods", "devs") == [
        reader
          + #" allows it by the rule {APIGroups:[""], Resources:["pods"], Verbs:["get" "list"]}"#
      ])
    let lost =
      #"ClusterRoleBinding "lost" of ClusterRole "gone" to User "ann" has no effect: this role does not exist"#
    #expect(
      try Self.lines("delete", "pods", "devs") == [
        #"pods "x" is forbidden: User "ann" cannot delete resource "pods" in API group "" in the namespace "shop""#,
        lost, reader + " allows only get, list",
        #"To allow it, add a binding to a role with the rule {APIGroups:[""], Resources:["pods"], Verbs:["delete"]}"#,
      ])
    #expect(
      try Self.lines("get", "secrets").contains(
        #"RoleBinding "one/shop" of Role "one" to User "ann" allows it only for ["key"]"#))
    #expect(try Self.lines("delete", "nodes", "system:masters").count == 1)
  }
}
