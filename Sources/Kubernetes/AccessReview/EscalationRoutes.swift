internal import Authorization
internal import Primitives

/// One way to gain rights.
struct EscalationRoute {
  var technique: ByteString
  var text: ByteString
  /// The subject needs one right from each list.
  var needs: [[Right]]
  /// One of the subject's grants must satisfy this.
  var needsGrant: (RoleGrant) -> Bool = { _ in true }

  init(_ technique: ByteString, _ text: ByteString, _ needs: [Right]...) {
    (self.technique, self.text, self.needs) = (technique, text, needs)
  }
}

/// The known ways to gain rights.
///
/// Source: https://kubernetes.io/docs/concepts/security/rbac-good-practices.
struct EscalationRoutes {
  private static let rbac = BootstrapPolicy.group
  private static let changes = ["update", "patch"]
  private static let reads = ["get", "list", "watch"]
  private static let workloads = [
    ("apps", "deployments"), ("apps", "daemonsets"), ("apps", "statefulsets"),
    ("apps", "replicasets"),
    ("batch", "cronjobs"), ("", "replicationcontrollers"),
  ]

  private let adminRoles: [ByteString]
  private let adminBindings: [RoleGrant]
  /// The names to which rules restrict a resource, by namespace and resource.
  private var names: [[ByteString]: Set<ByteString>] = [:]

  /// - Parameter adminRoles: the ClusterRoles that allow everything.
  init(_ grants: [RoleGrant], adminRoles: [ByteString]) {
    self.adminRoles = adminRoles
    adminBindings = grants.filter { $0.isClusterRole && adminRoles.contains($0.role) }
    for grant in grants {
      for rule in grant.rules ?? [] where !rule.resourceNames.isEmpty {
        for resource in rule.resources {
          names[[grant.namespace, resource], default: []].formUnion(rule.resourceNames)
        }
      }
    }
  }

  /// Returns the names worth trying: the empty one for any object, and those that rules list.
  private func names(of resource: ByteString, in namespace: ByteString) -> [ByteString] {
    let keys = [["", resource], ["", "*"], [namespace, resource], [namespace, "*"]]
    return [""] + Set(keys.flatMap { names[$0] ?? [] }).sorted()
  }

  /// Returns alternatives. Without `named`, a right on any one object suffices.
  private func rights(
    _ verbs: [ByteString], _ resource: ByteString, group: ByteString = "",
    named: [ByteString]? = nil,
    in namespace: ByteString = ""
  ) -> [Right] {
    (named ?? names(of: resource, in: namespace)).flatMap { name in
      verbs.map {
        Right(
          verb: $0,
          target: .init(namespace: namespace, group: group, resource: resource, name: name))
      }
    }
  }

  private func create(_ resource: ByteString, group: ByteString = "", in namespace: ByteString = "")
    -> [Right]
  {
    rights(["create"], resource, group: group, named: [""], in: namespace)
  }

  /// Returns the routes to all rights in a namespace, or in the cluster if it is empty.
  func toAllRights(in namespace: ByteString) -> [EscalationRoute] {
    let (roles, bindings) =
      namespace.isEmpty ? ("clusterroles", "clusterrolebindings") : ("roles", "rolebindings")
    let binds = adminRoles.map { role in
      let existing = adminBindings.filter { $0.role == role && $0.namespace == namespace }.map(
        \.binding)
      return EscalationRoute(
        "bind", "binds itself to ClusterRole \(role)",
        rights(["bind"], "clusterroles", group: Self.rbac, named: [role], in: namespace),
        create(bindings, group: Self.rbac, in: namespace)
          + rights(Self.changes, bindings, group: Self.rbac, named: existing, in: namespace))
    }
    return binds
      + names(of: roles, in: namespace).map { name in
        var route = EscalationRoute(
          "escalate", "adds all rights to a role that it holds",
          rights(["escalate"], roles, group: Self.rbac, named: [name], in: namespace),
          rights(Self.changes, roles, group: Self.rbac, named: [name], in: namespace))
        route.needsGrant = {
          $0.namespace == namespace && $0.isClusterRole == namespace.isEmpty
            && (name.isEmpty || $0.role == name)
        }
        return route
      }
  }

  /// Returns the routes to act as another subject.
  func toBecome(_ target: AccessSubject, exists: Bool, tokenSecrets: [ByteString])
    -> [EscalationRoute]
  {
    var routes = [impersonation(of: target)]
    // Admission rejects a CSR for system:masters.
    if target != .administrators { routes.append(certificate(for: target)) }
    guard let (namespace, name) = target.account else { return routes }

    let title = target.title
    let token = "requests a token for \(title)"
    let pods =
      create("pods", in: namespace) + create("jobs", group: "batch", in: namespace)
      + Self.workloads.flatMap {
        create($1, group: $0, in: namespace) + rights(Self.changes, $1, group: $0, in: namespace)
      }
    routes += [
      EscalationRoute(
        "token", token, rights(["create"], "serviceaccounts/token", named: [name], in: namespace)),
      EscalationRoute("pod", "starts a pod with the token of \(title)", pods),
      EscalationRoute(
        "secret", "creates and reads a token Secret for \(title)", create("secrets", in: namespace),
        rights(Self.reads, "secrets", named: [""], in: namespace)),
    ].map { route in
      var route = route
      if !exists { route.needs.append(create("serviceaccounts", in: namespace)) }
      return route
    }
    routes += toAllRights(in: namespace).map { route in
      var route = route
      route.text += " in \(namespace), and \(token)"
      return route
    }
    guard exists else { return routes }

    return routes + [
      EscalationRoute(
        "secret", "reads the token Secret of \(title)",
        rights(Self.reads, "secrets", named: tokenSecrets, in: namespace)),
      EscalationRoute(
        "exec", "reads the token in a pod of \(title), if one runs",
        rights(["create"], "pods/exec", in: namespace)),
      EscalationRoute(
        "node-proxy", "has a kubelet read the token in a pod of \(title), if one runs",
        rights(["create", "get"], "nodes/proxy")),
    ]
  }

  private func impersonation(of target: AccessSubject) -> EscalationRoute {
    let verb = ["impersonate"]
    var route = EscalationRoute("impersonate", "impersonates \(target.title)")
    if let (namespace, name) = target.account {
      route.needs = [rights(verb, "serviceaccounts", named: [name], in: namespace)]
    } else if target.isGroup {
      // A group can be impersonated only together with some user.
      route.needs = [
        rights(verb, "groups", named: [target.name]),
        rights(verb, "users") + rights(verb, "serviceaccounts"),
      ]
    } else {
      route.needs = [rights(verb, "users", named: [target.name])]
    }
    return route
  }

  private func certificate(for target: AccessSubject) -> EscalationRoute {
    let (group, requests) = ("certificates.k8s.io", "certificatesigningrequests")
    return EscalationRoute(
      "csr", "requests and approves a certificate for \(target.title)",
      create(requests, group: group),
      rights(Self.changes, requests + "/approval", group: group),
      rights(
        ["approve"], "signers", group: group,
        named: ["kubernetes.io/kube-apiserver-client", "kubernetes.io/*"]))
  }
}
