internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
package import KeelsonDocuments
package import KeelsonPrimitives

extension ClusterAccess {
  /// A way to become cluster-admin.
  package struct Escalation {
    /// What the user does, in order.
    package let steps: [ByteString]
    /// Whether it takes over a node with a privileged pod.
    package let escapesToNode: Bool
  }

  /// Returns the way to cluster-admin that a new RoleBinding would open for its one user: by itself,
  /// or together with the user's other bindings.
  package func escalation(openedBy binding: Value) async throws -> Escalation? {
    guard let subject = binding.list("subjects").first else { return nil }
    let name = subject.string("name")
    // It shows what the binding gives by itself, because the user may have another way already.
    let newcomer: ByteString = "\(name) (new)"
    let subjects = Value.array([subject, subject.with("name", .string(newcomer))])

    var after = self
    let key = ResourceType.roleBindings.key(
      namespace: binding.string("metadata", "namespace"), name: binding.string("metadata", "name"))
    after.set(key, binding.with("subjects", subjects))
    let findings = try await after.findings()

    var found = findings.escalation(of: newcomer)
    if found == nil, let combined = findings.escalation(of: name),
      try await self.findings().escalation(of: name) == nil
    {
      found = combined
    }
    return found.map { finding in
      Escalation(
        steps: finding.chain.map {
          ByteString(String($0.text).replacing(String(newcomer), with: String(name)))
        },
        escapesToNode: finding.chain.contains { $0.technique == "escape" })
    }
  }
}

extension Findings {
  fileprivate func escalation(of user: ByteString) -> Finding? {
    let title = AccessSubject(user).title
    return open.first { $0.check == .escalation && $0.subject == title }
  }
}
