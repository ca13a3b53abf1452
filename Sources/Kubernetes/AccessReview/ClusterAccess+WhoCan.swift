package import APIMachinery
internal import Access
package import Authorization
internal import Documents
internal import ObjectSources
internal import Primitives

extension ClusterAccess {
  /// Lists every subject that may make a request, at either API.
  /// - Parameter type: the requested resource, if it is a stored one.
  package mutating func whoCan(_ request: AuthorizationAttributes, type: ResourceType?) async throws
    -> ReviewReport
  {
    var request = request
    let key = key(of: request, type)
    // The path of these requests has no name, so rules with resourceNames do not allow them.
    if ["create", "deletecollection"].contains(request.verb), request.subresource.isEmpty {
      request.name = ""
    }

    var items = [Self.item("Group", UserInfo.administrators, via: "built in", rule: "everything")]
    var notes: Set<ByteString> = []
    for grant in index.allGrants where grant.subject != .administrators {
      guard let rule = grant.rule(allowing: request) else { continue }
      if request.verb == Visibility.verb, !Self.optsIn(grant, request) { continue }
      let subject = grant.subject
      items.append(
        Self.item(
          subject.kind, subject.shortName, via: grant.bindingTitle, role: grant.roleTitle,
          rule: rule.summary))
      if subject.includes(.anonymous), request.path == nil {
        notes.insert("bindings to anonymous users take effect only with --anonymous-auth")
      }
    }
    items += try await kubelets(request)
    if let key { items += etcdClients(request.verb, key) }
    if type?.isNamespaced == true, request.namespace.isEmpty {
      notes.insert(
        "these subjects may do it in all namespaces; name a namespace to include its RoleBindings")
    }
    if request.isClusterWideRead, type?.isNamespaced == true || request.isForNamespaces {
      let filtered = Set(index.allGrants.filter { Self.optsIn($0, request) }.map(\.subject))
      for subject in filtered {
        notes.insert(
          "\(subject.kind) \(subject.shortName) has list-visible, and so gets a result that is "
            + "filtered to its namespaces")
      }
    }
    if type != nil,
      !(Right.standardVerbs + ["*", "bind", "escalate", "impersonate", Visibility.verb]).contains(
        request.verb)
    {
      notes.insert("the usual verbs are \(Right.standardVerbs.joined(separator: ", "))")
    }
    if request.verb == "get", request.subresource.isEmpty, type != nil {
      notes.insert("the verbs list and watch return whole objects too")
    }

    var report = ReviewReport(items, fields: ["kind", "name", "via", "role", "rule"])
    (report.unseen, report.notes) = (unseen, notes.sorted())
    return report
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

    if authorizer.allows(request, to: UserInfo(KubeletClient.name, groups: [])) {
      return [
        Self.item(
          "User", KubeletClient.name, via: "Node authorizer",
          rule: "the members, when they call kubelets")
      ]
    }
    if allows(anyNode) {
      return [
        Self.item(
          "Group", UserInfo.nodes, via: "Node authorizer",
          rule: "every kubelet, within NodeRestriction")
      ]
    }
    return graph.nodeNames.union([request.name]).filter(allows).sorted().map {
      Self.item("Node", $0, via: "Node authorizer", rule: "the node or one of its pods uses it")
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

  /// Returns the key or prefix through which an etcd client achieves the same, if there is one.
  private func key(of request: AuthorizationAttributes, _ type: ResourceType?) -> Bytes? {
    if request.resource == "*" { return Bytes(ResourceType.root.utf8) }
    guard let type, ["", "status", "scale"].contains(request.subresource) else { return nil }
    let namespace = type.isNamespaced && !request.namespace.isEmpty ? request.namespace : nil
    let isCollection = request.name.isEmpty || type.isNamespaced && namespace == nil
    return isCollection
      ? type.prefix(namespace: namespace) : type.key(namespace: namespace, name: request.name)
  }

  private func etcdClients(_ verb: ByteString, _ key: Bytes) -> [Value] {
    guard let etcd, verb == "*" || Right.standardVerbs.contains(verb) else { return [] }
    guard etcd.isEnabled else {
      return [
        Self.item(
          "EtcdClient", "*", via: "etcd API", rule: "everything: authentication is not enabled")
      ]
    }

    let isRead = ["get", "list", "watch"].contains(verb)
    let keys = storedKeys(key)
    return etcdUsers(isRead ? .read : .write(isThere: nil, value: nil), key).map { user in
      if user.isRoot {
        return Self.item(
          "EtcdUser", "\(user.name)", via: "etcd API", role: "root", rule: "everything")
      }
      // The ranges of several roles may cover the keys only together.
      var (roles, ranges) = ([ByteString](), [ByteString]())
      for role in user.roles.compactMap(etcd.role) {
        let relevant = role.permissions.filter {
          (isRead ? $0.kind.allowsRead : $0.kind.allowsWrite)
            && keys.divided(by: $0.keys).inside != nil
        }
        if !relevant.isEmpty { roles.append("\(role.name)") }
        ranges += relevant.map { Self.text(of: $0.keys) }
      }
      return Self.item(
        "EtcdUser", "\(user.name)", via: "etcd API", role: roles.joined(separator: ","),
        rule: (isRead ? "read " : "write ") + ranges.joined(separator: ", "))
    }
  }

  private static func text(of keys: KeyRange) -> ByteString {
    let start = ByteString(decoding: keys.key.drop { $0 == 0 })
    if keys.isSingleKey { return start }
    if keys == .prefix(keys.key) { return start + "*" }
    return "[\(start), \(keys.isOpen ? "" : ByteString(decoding: keys.end)))"
  }
}

extension AccessSubject {
  static let administrators = AccessSubject(UserInfo.administrators, isGroup: true)
}
