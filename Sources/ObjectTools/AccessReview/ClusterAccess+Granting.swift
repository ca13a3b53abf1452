internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
package import KeelsonDocuments
package import KeelsonPrimitives

extension ClusterAccess {
  /// A way to become cluster-admin.
  package struct Escalation {
    /// What the user does, in order.
    package let steps: [ByteString]
    /// The namespace of the privileged pod with which it takes over a node, if it does.
    package let podNamespace: ByteString?
  }

  /// Returns the way to cluster-admin that a new RoleBinding and new groups would open for a user:
  /// by themselves, or together with the user's other bindings.
  ///
  /// A group that is bound to cluster-admin itself is no such way, because it hides nothing.
  package func escalation(of name: ByteString, with binding: Value?, joining groups: [ByteString])
    async throws -> Escalation?
  {
    // It shows what is given by itself, because the user may have another way already.
    let newcomer: ByteString = "\(name) (new)"
    let subjects = Value.array(
      [name, newcomer].map { Value.object(["kind": "User", "name": .string($0)]) })

    // The review knows no members of groups, so the user gets a copy of each of their bindings.
    let grants = index.allGrants
    var roles: [(namespace: ByteString, reference: Value)] = []
    for grant in grants where grant.subject.isGroup && groups.contains(grant.subject.name) {
      let kind: ByteString = grant.isClusterRole ? "ClusterRole" : "Role"
      roles.append(
        (grant.namespace, .object(["kind": .string(kind), "name": .string(grant.role)])))
    }
    let namespace = binding?.string("metadata", "namespace")
    if let namespace, let reference = binding?["roleRef"] { roles.append((namespace, reference)) }
    if roles.isEmpty { return nil }

    var after = self
    for (number, role) in roles.enumerated() {
      let copy: ByteString = "\(number) (new)"
      let key =
        role.namespace.isEmpty
        ? ResourceType.clusterRoleBindings.key(namespace: nil, name: copy)
        : ResourceType.roleBindings.key(namespace: role.namespace, name: copy)
      after.set(key, .object(["roleRef": role.reference, "subjects": subjects]))
    }
    let findings = try await after.findings()

    var found = findings.escalation(of: newcomer)
    if found == nil, let combined = findings.escalation(of: name),
      try await self.findings().escalation(of: name) == nil
    {
      found = combined
    }
    guard let found else { return nil }

    let steps = found.chain.map {
      ByteString(String($0.text).replacing(String(newcomer), with: String(name)))
    }
    guard let escape = found.chain.first(where: { $0.technique == "escape" }) else {
      return Escalation(steps: steps, podNamespace: nil)
    }
    let named = (roles.map(\.namespace) + grants.map(\.namespace)).first {
      escape.text.hasSuffix(StepTable.podEscape(in: $0))
    }
    return Escalation(steps: steps, podNamespace: named ?? namespace)
  }
}

extension Findings {
  fileprivate func escalation(of user: ByteString) -> Finding? {
    let title = AccessSubject(user).title
    return open.first { $0.check == .escalation && $0.subject == title }
  }
}
