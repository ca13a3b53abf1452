import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonControllers
@testable import KeelsonDocuments

@Suite("Controllers: default RBAC roles")
struct DefaultRoleTests {
  private static let group = "rbac.authorization.k8s.io/v1"

  private static func role(_ cluster: ControlledCluster, _ name: ByteString) throws -> Value {
    try #require(try cluster.get(group, "ClusterRole", name), "\(name)")
  }

  @Test("a new cluster has them, with their aggregated rules")
  func start() throws {
    let cluster = try ControlledCluster()
    #expect(cluster.names(in: "clusterroles").count == 75)
    #expect(cluster.names(in: "roles").count == 7)
    #expect(cluster.refusals == [])
    let view = PolicyRule.all(of: try Self.role(cluster, "view"))
    #expect(view.contains { $0.resources.contains("pods/log") })
    #expect(!view.contains { $0.resources.contains("secrets") })
    // `edit` includes the rules of `view`, and `admin` those of `edit`.
    for name in ["edit", "admin"] {
      let rules = PolicyRule.all(of: try Self.role(cluster, name))
      #expect(PolicyRule.missing(view, in: rules) == [], "\(name)")
    }
    var again = cluster
    again.changeLeader()
    try again.settle()
    #expect(again.log == [], "what is complete is not written again")
  }

  @Test("namespaced ones are created as soon as their namespaces exist, and not attempted before")
  func namespaces() throws {
    var store = MemoryStore()
    let numbers = SeededNumbers(seed: 1)
    var controllers = ObjectControllers(ControlledCluster.description)
    /// Reconciles once with the pending changes, and returns the writes and how many of them are namespaced default
    /// roles or bindings.
    func step() throws -> (writes: [ControllerWrite], count: Int) {
      let changed = store.takeChanges(for: &controllers)
      let step = try controllers.reconcile(
        store, changed: changed, at: RequestStamp(seconds: 0, random: numbers.next()))
      let roles = step.writes.filter { $0.controller == "default-roles" && $0.type.isNamespaced }
      return (step.writes, roles.count)
    }
    let first = try step()
    #expect(first.count == 0)
    for write in first.writes { _ = try store.applyCommand(write.write) }
    #expect(try step().count == BootstrapPolicy.items.filter { $0.namespace != nil }.count)
  }

  @Test("the next leader restores what they lack, and keeps additions and those that opt out")
  func reconciliation() throws {
    var cluster = try ControlledCluster()
    let metrics = #"{"nonResourceURLs": ["/metrics"], "verbs": ["get"]}"#
    let discovery = try Self.role(cluster, "system:discovery")
    try cluster.patch(discovery, #"{"rules": [\#(metrics)], "metadata": {"labels": null}}"#)
    let basic = try Self.role(cluster, "system:basic-user")
    let annotation = #"{"rbac.authorization.kubernetes.io/autoupdate": "false"}"#
    try cluster.patch(basic, #"{"rules": [], "metadata": {"annotations": \#(annotation)}}"#)
    let binding = try #require(
      try cluster.get(Self.group, "ClusterRoleBinding", "system:discovery"))
    let bob = #"{"kind": "User", "name": "bob", "apiGroup": "rbac.authorization.k8s.io"}"#
    try cluster.patch(binding, #"{"subjects": [\#(bob)]}"#)
    try cluster.delete(try Self.role(cluster, "system:node"))
    try cluster.settle()
    #expect(PolicyRule.all(of: try Self.role(cluster, "system:discovery")).count == 1)

    cluster.changeLeader()
    try cluster.settle()
    let healed = try Self.role(cluster, "system:discovery")
    let rules = PolicyRule.all(of: healed)
    #expect(rules.contains(PolicyRule(verbs: ["get"], nonResourceURLs: ["/metrics"])))
    #expect(PolicyRule.missing(PolicyRule.all(of: discovery), in: rules) == [])
    #expect(healed[path: "metadata", "labels"] == discovery[path: "metadata", "labels"])
    #expect(PolicyRule.all(of: try Self.role(cluster, "system:basic-user")) == [])
    #expect(try cluster.get(binding)?.list("subjects").count == 2)
    _ = try Self.role(cluster, "system:node")
  }

  @Test("an aggregated role follows the roles that it selects")
  func aggregation() throws {
    var cluster = try ControlledCluster()
    try cluster.create(
      """
      apiVersion: \(Self.group)
      kind: ClusterRole
      metadata: {name: gadgets, labels: {rbac.authorization.k8s.io/aggregate-to-view: "true"}}
      rules: [{apiGroups: [shop.example], resources: [gadgets], verbs: [get]}]
      """)
    try cluster.settle()
    func has(_ name: ByteString) throws -> Bool {
      PolicyRule.all(of: try Self.role(cluster, name)).contains { $0.resources == ["gadgets"] }
    }
    #expect(try has("view") && has("edit") && has("admin"))
    try cluster.delete(try Self.role(cluster, "gadgets"))
    try cluster.settle()
    #expect(try !has("view") && !has("edit") && !has("admin"))
  }

  @Test("an aggregated role can select roles without labels")
  func aggregationWithoutLabels() throws {
    var cluster = try ControlledCluster()
    try cluster.create(
      """
      apiVersion: \(Self.group)
      kind: ClusterRole
      metadata: {name: sum}
      aggregationRule:
        clusterRoleSelectors:
        - matchExpressions: [{key: kubernetes.io/bootstrapping, operator: DoesNotExist}]
      """)
    try cluster.settle()
    try cluster.create(
      """
      apiVersion: \(Self.group)
      kind: ClusterRole
      metadata: {name: gadgets}
      rules: [{apiGroups: [shop.example], resources: [gadgets], verbs: [get]}]
      """)
    try cluster.settle()

    let rules = PolicyRule.all(of: try Self.role(cluster, "sum"))
    #expect(rules.contains { $0.resources == ["gadgets"] })
  }
}
