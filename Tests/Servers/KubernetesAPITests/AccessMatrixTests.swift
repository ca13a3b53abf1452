import Foundation
import KeelsonPrimitives
import KeelsonProcessHarness
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments

/// The access matrix of each API, as a golden table. `KEELSON_REWRITE=1` regenerates it.
@Suite("The access matrix")
struct AccessMatrixTests {
  private static let askers = [
    TestUser(name: "root", groups: ["system:masters"]), TestUser(name: "ann"),
    TestUser(name: "bob", groups: ["staff"]), TestUser(name: "cid"), TestUser(name: "eve"),
    TestUser(name: "system:anonymous", groups: ["system:unauthenticated"]),
  ]

  private static let group = "rbac.authorization.k8s.io"

  private static let objects = [
    "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}",
    "{apiVersion: v1, kind: ConfigMap, metadata: {name: sign, namespace: shop}}",
    role("keeper", "{apiGroups: ['*'], resources: ['*'], verbs: ['*']}"),
    role(
      "reader",
      "{apiGroups: ['', apps, example.org], resources: [configmaps, deployments, boats], "
        + "verbs: [get, list, watch]}"),
    role(
      "clerk",
      "{apiGroups: [''], resources: [configmaps], resourceNames: [sign], verbs: [get, update, watch]}",
      "{apiGroups: ['', \(group)], resources: [configmaps, roles], verbs: [create]}"),
    binding("RoleBinding", "ann", "keeper", "User", "ann"),
    binding("ClusterRoleBinding", "staff", "reader", "Group", "staff"),
    binding("RoleBinding", "cid", "clerk", "User", "cid"),
    definition("Boat", "boats", "Namespaced"), definition("Flag", "flags", "Cluster"),
  ]

  private static func role(_ name: String, _ rules: String...) -> String {
    "{apiVersion: \(group)/v1, kind: ClusterRole, metadata: {name: \(name)}, "
      + "rules: [\(rules.joined(separator: ", "))]}"
  }

  private static func binding(
    _ kind: String, _ name: String, _ role: String, _ subject: String, _ who: String
  ) -> String {
    let place = kind == "RoleBinding" ? ", namespace: shop" : ""
    return "{apiVersion: \(group)/v1, kind: \(kind), metadata: {name: \(name)\(place)}, "
      + "roleRef: {apiGroup: \(group), kind: ClusterRole, name: \(role)}, "
      + "subjects: [{apiGroup: \(group), kind: \(subject), name: \(who)}]}"
  }

  private static func definition(_ kind: String, _ plural: String, _ scope: String) -> String {
    "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, "
      + "metadata: {name: \(plural).example.org}, spec: {group: example.org, scope: \(scope), "
      + "names: {kind: \(kind), plural: \(plural)}, versions: [{name: v1, served: true, "
      + "storage: true, schema: {openAPIV3Schema: {type: object}}}]}}"
  }

  private static let places: [AccessRequest] = [
    AccessRequest(verb: "", resource: "configmaps", namespace: "shop"),
    AccessRequest(verb: "", resource: "configmaps", name: "sign", namespace: "shop"),
    AccessRequest(verb: "", resource: "configmaps"),
    AccessRequest(verb: "", group: "apps", resource: "deployments", namespace: "shop"),
    AccessRequest(verb: "", group: group, resource: "roles", namespace: "shop"),
    AccessRequest(verb: "", resource: "namespaces", name: "shop"),
    AccessRequest(verb: "", resource: "nodes"),
    AccessRequest(verb: "", group: "example.org", resource: "boats", namespace: "shop"),
    AccessRequest(verb: "", group: "example.org", resource: "flags"),
  ]
  private static let verbs = [
    "get", "list", "watch", "create", "update", "patch", "delete", "deletecollection",
  ]

  private static let preface = """
    # The access decision of each method: A, a request to the Kubernetes API; R, a SubjectAccessReview; W, the same from another
    # API server's webhook; K, etcd's API with the objects' keys. A dot: refused; blank: the method cannot express it.
    # root is in system:masters; ann has all rights in the namespace shop; bob's group reads configmaps, deployments and
    # boats everywhere; cid may get, watch and update the configmap sign, and create configmaps and roles in shop.
    # To write a role by its key takes the verb escalate as well. Written by KEELSON_REWRITE=1.
    """

  private static func line(_ title: String, _ cells: [String]) -> String {
    var line = title.padding(toLength: 58, withPad: " ", startingAt: 0)
    for cell in cells { line += cell.padding(toLength: 6, withPad: " ", startingAt: 0) }
    while line.last == " " { line.removeLast() }
    return line
  }

  @Test("matches its golden file")
  func matrix() async throws {
    let server = try await TestServer()
    var kinds = ResourceTable.kubernetes
    for text in Self.objects {
      let object = try OrderedValue(yaml: Bytes(text.utf8), limits: DocumentLimits()).value
      if object["kind"] == "CustomResourceDefinition" { kinds.define(object) }
      try await AccessChecks.make(server, object)
    }
    let checks = try await AccessChecks(server, kinds)
    let queries = Self.places.flatMap { place in
      Self.verbs.map { verb in
        var query = place
        query.verb = verb
        return query
      }
    }
    // Creates the objects first, so that the checks of create requests create nothing.
    try await checks.occupy(queries)
    var cells: [[String]] = queries.map { _ in [] }
    for requester in Self.askers {
      let decisions = try await checks.decisions(about: requester, queries)
      for (place, decision) in decisions.enumerated() {
        let letters = AccessChecks.Method.allCases.map { method -> Character in
          decision[method].map { $0 ? method.rawValue : "." } ?? " "
        }
        cells[place].append(String(letters))
      }
    }
    var lines = [Self.preface, Self.line("", ["root", "ann", "bob", "cid", "eve", "nobody"])]
    for (query, cells) in zip(queries, cells) where cells.contains(where: { $0.first != " " }) {
      let resource = query.resource + (query.group.isEmpty ? "" : ".\(query.group)")
      let title = [
        query.verb, resource + (query.name.isEmpty ? "" : "/\(query.name)"),
        query.namespace.isEmpty ? "" : "in \(query.namespace)",
      ].joined(separator: " ")
      lines.append(Self.line(title, cells))
    }
    try Self.expect(lines.joined(separator: "\n") + "\n")
    await checks.etcd.stop()
    await server.stop()
  }

  private static func expect(_ text: String) throws {
    let path = Programs.packageRoot + "/Tests/Servers/KubernetesAPITests/Golden/access.txt"
    if ProcessInfo.processInfo.environment["KEELSON_REWRITE"] != nil {
      return try text.write(toFile: path, atomically: true, encoding: .utf8)
    }
    let (old, new) = (
      try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n"),
      text.split(separator: "\n")
    )
    #expect(old.filter { !new.contains($0) } == [], "these lines are gone")
    #expect(new.filter { !old.contains($0) } == [], "these lines are new")
  }
}
