package import KeelsonAPIMachinery
package import KeelsonPrimitives

/// What a cluster-wide list or watch shows to a user who has the verb `list-visible` (ADR 31).
package struct Visibility: Sendable {
  package static let verb: ByteString = "list-visible"
  /// The audit annotation that names the namespaces of a filtered response.
  package static let annotation: ByteString = "keelson.dev/visible-namespaces"
  package static let warning: ByteString =
    "the result is filtered: it shows only the namespaces in which you have access"

  /// The visible namespaces, or nil if nothing is hidden.
  package let namespaces: Set<ByteString>?
  /// Whether the request would have been denied without the verb.
  package let isFiltered: Bool
  /// The last change of RBAC that can have changed `namespaces`.
  package let since: RBACIndex.Change
  /// The revision since which all of `namespaces` have been visible without a break.
  package var granted = Revision.zero

  /// Whether a group's binding gives the user the verb. Service accounts, nodes and other system
  /// users are programs, which take an object that is missing from a list for deleted.
  static func followsGroups(of user: UserInfo) -> Bool { !user.name.hasPrefix("system:") }

  /// The visibility for a user who may list across all namespaces.
  package init(wholeSince since: RBACIndex.Change) {
    (namespaces, isFiltered, self.since) = (nil, false, since)
  }

  /// Asks the authorizer about each namespace that the user's bindings name.
  /// - Parameter mayShowAll: whether a right to get any Namespace shows all without asking.
  package init(
    of request: AuthorizationAttributes, by user: UserInfo, among candidates: Set<ByteString>,
    since: RBACIndex.Change, _ authorizer: any Authorizer, mayShowAll: Bool
  ) throws(APIError) {
    (isFiltered, self.since) = (true, since)
    let showsAll =
      request.isForNamespaces && mayShowAll && authorizer.allows(request.narrowed(to: ""), to: user)
    if showsAll {
      namespaces = nil
      return
    }
    var visible: Set<ByteString> = []
    for name in candidates
    where try authorizer.allows(anyOf: [request.narrowed(to: name)], to: user) {
      visible.insert(name)
    }
    namespaces = visible
  }
}

extension AuthorizationAttributes {
  /// Whether the request lists or watches a resource in all namespaces.
  package var isClusterWideRead: Bool {
    namespace.isEmpty && path == nil && subresource.isEmpty && (verb == "list" || verb == "watch")
  }

  /// Whether the request asks which pods run on a node. After a partial response, `kubectl drain`
  /// would report a node as empty while pods still run on it.
  var selectsPodsByNode: Bool {
    apiGroup.isEmpty && resource == ResourceType.pods.plural
      && selectedFields.contains { $0.field == "spec.nodeName" || $0.field == "spec.host" }
  }

  /// The right that lets a cluster-wide read be filtered.
  package var listVisible: AuthorizationAttributes {
    AuthorizationAttributes(Visibility.verb, resource, apiGroup: apiGroup, version: version)
  }

  package var isForNamespaces: Bool {
    apiGroup.isEmpty && resource == ResourceType.namespaces.plural
  }

  /// Returns the request that decides whether a cluster-wide read shows a namespace.
  package func narrowed(to namespace: ByteString) -> AuthorizationAttributes {
    if isForNamespaces {
      return AuthorizationAttributes(
        "get", resource, version: version, name: namespace, namespace: namespace)
    }
    var narrowed = self
    narrowed.namespace = namespace
    return narrowed
  }
}

extension PolicyRule {
  /// Whether the rule opts in to filtered lists. A wildcard does not, so existing roles are unaffected.
  package var namesListVisible: Bool { verbs.contains(Visibility.verb) }
}
