internal import APIMachinery
internal import Documents

struct RoleBinding: Sendable {
  struct Subject: Hashable, Sendable {
    /// `User`, `Group` or `ServiceAccount`.
    var kind: String
    /// The subject's name in messages; `NAME/NAMESPACE` for a service account.
    var title: String
    /// The user or group name to match.
    var name: ExactString

    var isGroup: Bool { kind == "Group" }

    /// Parses a subject; nil for an unknown kind, or for a service account without a namespace.
    init?(_ subject: Value, in namespace: String) {
      kind = subject.string("kind")
      title = subject.string("name")
      switch kind {
      case "User", "Group": name = ExactString(title)
      case "ServiceAccount":
        let own = subject.string("namespace", or: namespace)
        if own.isEmpty { return nil }
        name = ExactString("system:serviceaccount:\(own):\(title)")
        title += "/\(own)"
      default: return nil
      }
    }
  }

  let name: String
  /// The binding's namespace; empty for a ClusterRoleBinding.
  let namespace: ExactString
  let roleKind: String
  let roleName: RBACIndex.RoleName
  let subjects: [Subject]
  /// The index of the bound role in `RBACIndex`.
  var role = 0

  init(_ binding: Value, _ identity: (namespace: String?, name: String)) {
    name = identity.name
    let namespace = identity.namespace ?? ""
    self.namespace = ExactString(namespace)
    roleKind = binding.string("roleRef", "kind")
    roleName = RBACIndex.RoleName(
      namespace: ExactString(roleKind == "Role" ? namespace : ""),
      name: ExactString(binding.string("roleRef", "name")))
    subjects = binding.list("subjects").compactMap { Subject($0, in: namespace) }
  }

  var distinctSubjects: [Subject] {
    var seen: Set<[ExactString]> = []
    return subjects.filter {
      seen.insert([$0.name, ExactString($0.isGroup ? "Group" : "")]).inserted
    }
  }

  /// Describes the binding, its role, and the first subject that matches the user.
  func description(for user: UserInfo) -> String {
    let subject = subjects.first { subject in
      subject.isGroup
        ? user.groups.contains { isSame($0, subject.name.text) }
        : isSame(user.name, subject.name.text)
    }
    let title =
      namespace.text.isEmpty
      ? "ClusterRoleBinding \(GoText.quoted(name))"
      : "RoleBinding \(GoText.quoted("\(name)/\(namespace.text)"))"
    return "\(title) of \(roleKind) \(GoText.quoted(roleName.name.text)) to "
      + "\(subject?.kind ?? "") \(GoText.quoted(subject?.title ?? ""))"
  }
}
