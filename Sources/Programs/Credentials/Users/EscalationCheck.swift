internal import KeelsonAPIMachinery
internal import KeelsonAccessReview
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonObjectQueries
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Checks what `kube user` is about to give: a new binding, and the groups of a new certificate.
struct EscalationCheck {
  let user: String
  let binding: UserBinding?
  let groups: [String]
  /// The groups of the kubeconfig that the user keeps.
  let keptGroups: [String]

  static let levelLabel: ByteString = "pod-security.kubernetes.io/enforce"

  static func labelCommand(for namespace: String) -> String {
    "  kubectl label namespace \(namespace) \(levelLabel)=baseline"
  }

  private var title: String {
    let roles: [String] = binding.map { [$0.roleTitle] } ?? []
    return (roles + groups.map { "the group \($0)" }).joined(separator: " and ")
  }

  /// Throws if the cluster has nodes, and the user could become cluster-admin.
  func run(in enrollment: any UserEnrollment) async throws {
    if binding == nil, groups.isEmpty { return }
    let source = try await enrollment.source()
    var hasNodes = false
    let denial = try await source.readAvailable(.nodes, in: nil) { _ in hasNodes = true }
    guard hasNodes || denial != nil else { return }

    let access: ClusterAccess
    do {
      access = try await ReviewTarget(source).access(withEtcd: true)
    } catch let denied as ReviewTarget.Denied {
      throw unchecked(because: denied.description)
    }
    let escalation = try await access.escalation(
      of: ByteString(user), with: binding?.object, joining: groups.map { ByteString($0) })
    if let escalation { throw await refusal(of: escalation, in: source) }
    if let combined = try await escalationWithEarlierGroups(access, in: source) {
      throw await refusal(of: combined, in: source)
    }
    if access.isIncomplete { throw unchecked(because: "some roles or bindings cannot be read") }
  }

  /// A binding also applies to the user's earlier certificates, and so adds to their groups' rights.
  private func escalationWithEarlierGroups(_ access: ClusterAccess, in source: any ObjectSource)
    async throws -> ClusterAccess.Escalation?
  {
    guard let binding else { return nil }
    let name = ByteString(user)
    var earlier = Set(keptGroups.map { ByteString($0) })
    let certificates = try? await ReviewTarget(source).certificates().items
    for certificate in certificates ?? [] where certificate.string("user") == name {
      let status = certificate.string("status")
      guard status == "valid" || status == "unknown" else { continue }
      earlier.formUnion(certificate.list("groups").compactMap(\.string))
    }
    earlier.remove("system:authenticated")
    if earlier.isEmpty { return nil }

    // A way that the groups open by themselves is not the work of this binding.
    let held = earlier.sorted()
    if try await access.escalation(of: name, with: nil, joining: held) != nil { return nil }
    return try await access.escalation(of: name, with: binding.object, joining: held)
  }

  private func unchecked(because reason: String) -> Failure {
    let message: String =
      "nothing was written, because \(title) may lead to cluster-admin: \(reason)."
      + " --allow-escalation grants it without this check"
    return Failure(.error, TerminalText.printable(message))
  }

  private func refusal(of escalation: ClusterAccess.Escalation, in source: any ObjectSource) async
    -> Failure
  {
    var lines: [String] = [
      "nothing was written, because with \(title), \(user) can become cluster-admin:"
    ]
    lines += escalation.steps.enumerated().map { "  \($0 + 1). \($1)" }

    if let command = await closingCommand(for: escalation.podNamespace, in: source) {
      lines.append(
        "To close this path, let Pod Security forbid privileged pods, and run the command again:")
      lines.append(command)
    } else {
      lines.append("No Pod Security level closes this path: choose another role or namespace.")
    }
    lines.append("--allow-escalation grants the role nevertheless.")
    return Failure(.error, lines.map { TerminalText.printable($0) }.joined(separator: "\n"))
  }

  /// Returns nil unless the namespace allows privileged pods.
  private func closingCommand(for namespace: ByteString?, in source: any ObjectSource) async
    -> String?
  {
    guard let namespace else { return nil }
    let found = try? await source.object(.namespaces, namespace: nil, name: namespace)
    let level = found?.stored.object?.string("metadata", "labels", Self.levelLabel) ?? ""
    guard level.isEmpty || level == "privileged" else { return nil }
    return Self.labelCommand(for: String(namespace)) + (level.isEmpty ? "" : " --overwrite")
  }
}
