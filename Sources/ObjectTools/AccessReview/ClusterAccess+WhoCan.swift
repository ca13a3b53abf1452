package import KeelsonAPIMachinery
internal import KeelsonAccess
package import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonObjectSources
internal import KeelsonPrimitives

extension ClusterAccess {
  /// Lists every subject that may make a request, at either API.
  ///
  /// The verb `read` stands for all verbs that read. Without a namespace, RoleBindings count too.
  /// - Parameter type: the requested resource, if it is a stored one.
  /// - Parameter isIndirect: whether to add the subjects that can obtain the right.
  package mutating func whoCan(
    _ given: AuthorizationAttributes, type: ResourceType?, isIndirect: Bool
  ) async throws -> ReviewReport {
    var request = given
    // The path of these requests has no name, so rules with resourceNames do not allow them.
    if ["create", "deletecollection"].contains(request.verb), request.subresource.isEmpty {
      request.name = ""
    }
    // The history has a real verb of this name.
    let isRead = request.verb == "read" && request.resource != "history"
    if isRead { request.verb = "get" }
    let verbs = isRead && request.subresource.isEmpty ? StepTable.reads : [request.verb]
    let wanted = Permission(verbs: verbs, target: Right(request).target, names: [request.name])
    let kinds = type == nil ? ResourceTable.kubernetes : await kinds()

    var items = [Self.item("Group", UserInfo.administrators, via: "built in", rule: "everything")]
    var notes: Set<ByteString> = []
    for grant in index.allGrants where grant.subject != .administrators {
      let rights = (request.namespace.isEmpty ? wanted.scoped(to: grant.namespace) : wanted).rights
      let rules = rights.compactMap { right in
        grant.rule(allowing: right.request).flatMap { right.isEffective(kinds) ? $0 : nil }
      }
      guard let rule = rules.first else { continue }
      if request.verb == Visibility.verb, !Self.optsIn(grant, request) { continue }
      let (kind, name, via) = (grant.subject.kind, grant.subject.shortName, grant.bindingTitle)
      items.append(Self.item(kind, name, via: via, role: grant.roleTitle, rule: rule.summary))
      if grant.subject.includes(.anonymous), request.path == nil {
        notes.insert("bindings to anonymous users take effect only with --anonymous-auth")
      }
    }
    items += try await kubelets(request) + etcdClients(request.verb, given, type)
    if isIndirect { items += try await indirectHolders(of: wanted, kinds, besides: items) }

    if request.isClusterWideRead, type?.isNamespaced == true || request.isForNamespaces {
      let filtered = Set(index.allGrants.filter { Self.optsIn($0, request) }.map(\.subject))
      let effect = "has list-visible, and so gets a result that is filtered to its namespaces"
      for subject in filtered {
        let exception = subject.isGroup ? ", except for its service accounts and system users" : ""
        notes.insert("\(subject.title) \(effect)\(exception)")
      }
    }
    let known = Right.standardVerbs + ["*", "bind", "escalate", "impersonate", Visibility.verb]
    if type != nil, !known.contains(request.verb) {
      notes.insert("the usual verbs are \(Right.standardVerbs.joined(separator: ", "))")
    }
    if given.verb == "get", request.subresource.isEmpty, type != nil {
      notes.insert("list and watch return whole objects too; the verb read counts all three")
    }

    var report = ReviewReport(items, fields: ["kind", "name", "via", "role", "rule"])
    (report.unseen, report.notes) = (unseen, notes.sorted())
    report.isIncomplete = isIncomplete
    return report
  }

  private mutating func indirectHolders(
    of wanted: Permission, _ kinds: ResourceTable, besides direct: [Value]
  ) async throws -> [Value] {
    let inventory = try await ClusterInventory(source, index.allGrants)
    unseen += inventory.unseen
    var table = StepTable(self, inventory)
    table.startsFromKubelets = true
    let namespace = wanted.target.namespace
    let scoped = ([namespace] + (namespace.isEmpty ? table.namespaces : [])).map(wanted.scoped)
    let goals = scoped.filter { $0.rights[0].isEffective(kinds) }.map(Capability.result)

    let listed = Set(direct.map { [$0.string("kind"), $0.string("name")] })
    var items: [Value] = []
    var closure = AccessClosure(goals: goals, table)
    closure.forEachSubject { subject, reached, chainTo in
      guard let (kind, name) = subject.origin, !listed.contains([kind, name]) else { return }
      let chain = chainTo(reached[0])
      if !chain.isDirect {
        items.append(Self.item(kind, name, via: "indirect", rule: chain.summary))
      }
    }
    return items.sorted {
      ($0.string("kind"), $0.string("name")) < ($1.string("kind"), $1.string("name"))
    }
  }

  private static func optsIn(_ grant: RoleGrant, _ request: AuthorizationAttributes) -> Bool {
    grant.namespace.isEmpty
      && (grant.rules ?? []).contains { $0.namesListVisible && $0.allows(request.listVisible) }
  }

  private static func item(
    _ kind: ByteString, _ name: ByteString, via: ByteString, role: ByteString = "", rule: ByteString
  ) -> Value {
    .object([
      "kind": .string(kind), "name": .string(name), "role": .string(role), "rule": .string(rule),
      "via": .string(via),
    ])
  }

  // MARK: The Node authorizer

  private mutating func kubelets(_ request: AuthorizationAttributes) async throws -> [Value] {
    // No node can have this name, so what it may do, every node may.
    let anyNode = "/"
    let graph =
      NodeRules(request, of: anyNode).dependsOnPods
      ? try await nodeGraph(for: request) : NodeIndex()
    let authorizer = NodeAuthorizer(RBACIndex(), graph)
    func allows(_ node: ByteString) -> Bool {
      authorizer.allows(
        request, to: UserInfo(UserInfo.nodeUserPrefix + node, groups: [UserInfo.nodes]))
    }
    func row(_ kind: ByteString, _ name: ByteString, _ rule: ByteString) -> Value {
      Self.item(kind, name, via: "Node authorizer", rule: rule)
    }

    if authorizer.allows(request, to: UserInfo(KubeletClient.name, groups: [])) {
      return [row("User", KubeletClient.name, "the members, when they call kubelets")]
    }
    if allows(anyNode) {
      return [row("Group", UserInfo.nodes, "every kubelet, within NodeRestriction")]
    }
    return graph.nodeNames.union([request.name]).filter(allows).sorted().map {
      row("Node", $0, "the node or one of its pods uses it")
    }
  }

  /// Reads only the pods that can refer to the object: directly, or through a volume.
  private mutating func nodeGraph(for request: AuthorizationAttributes) async throws -> NodeIndex {
    var graph = NodeIndex()
    var namespaces: Set = [request.namespace]
    for type in NodeIndex.types where !type.isNamespaced {
      try await read(type, in: nil) { object in
        let bytes = object.bytes
        guard bytes.firstRange(of: request.name.utf8) != nil else { return }
        graph.update(object.key, bytes)
        namespaces.insert(object.value?.string("spec", "claimRef", "namespace") ?? "")
      }
    }
    for namespace in namespaces.sorted() where !namespace.isEmpty {
      try await read(.pods, in: namespace) { graph.update($0.key, $0.bytes) }
    }
    return graph
  }

  // MARK: The etcd API

  private func etcdClients(
    _ verb: ByteString, _ request: AuthorizationAttributes, _ type: ResourceType?
  ) -> [Value] {
    let isStored = type != nil && ["", "status", "scale"].contains(request.subresource)
    guard let etcd, isStored || request.resource == "*",
      verb == "*" || Right.standardVerbs.contains(verb)
    else { return [] }
    guard etcd.isEnabled else {
      let rule = "everything: authentication is not enabled"
      return [Self.item("EtcdClient", "*", via: "etcd API", rule: rule)]
    }

    let isRead = StepTable.reads.contains(verb)
    var users = etcdUsers(
      of: keys(of: type, named: request.name, in: request.namespace), isRead: isRead)
    for user in snapshotUsers where isRead || user.isRoot {
      let roles = user.roles.map { ByteString($0.description) }.joined(separator: ",")
      users.append((user.name, roles, user.isRoot ? "everything" : "save snapshots"))
    }
    return users.map {
      Self.item("EtcdUser", "\($0.name)", via: "etcd API", role: $0.roles, rule: $0.rule)
    }
  }
}
