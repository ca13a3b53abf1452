internal import APIMachinery
internal import Documents

/// What ties a role to those who have it.
struct RoleBinding: Sendable {
  /// Somebody who has the role.
  struct Subject: Hashable, Sendable {
    /// `User`, `Group` or `ServiceAccount`.
    var kind: String
    /// As the binding has it; for accounts with the namespace behind a slash.
    var title: String
    /// The user or the group that is meant.
    var name: ExactString

    var isGroup: Bool { kind == "Group" }

    /// Nil for a kind that nobody is.
    init?(_ subject: Value, in namespace: String) {
      kind = subject.text("kind")
      title = subject.text("name")
      switch kind {
      case "User", "Group": name = ExactString(title)
      case "ServiceAccount":
        let own = subject.text("namespace", or: namespace)
        if own.isEmpty { return nil }
        name = ExactString("system:serviceaccount:\(own):\(title)")
        title += "/\(own)"
      default: return nil
      }
    }
  }

  let name: String
  /// Where the role counts; empty: everywhere.
  let namespace: ExactString
  let roleKind: String
  let roleName: RBACIndex.RoleName
  let subjects: [Subject]
  /// Where the role is found.
  var role = 0

  init(_ binding: Value, _ identity: (namespace: String?, name: String)) {
    name = identity.name
    let namespace = identity.namespace ?? ""
    self.namespace = ExactString(namespace)
    roleKind = binding.text("roleRef", "kind")
    roleName = RBACIndex.RoleName(
      namespace: ExactString(roleKind == "Role" ? namespace : ""),
      name: ExactString(binding.text("roleRef", "name")))
    subjects = binding.list("subjects").compactMap { Subject($0, in: namespace) }
  }

  /// The users and groups that are meant, each once.
  var distinctSubjects: [Subject] {
    var seen: Set<[ExactString]> = []
    return subjects.filter {
      seen.insert([$0.name, ExactString($0.isGroup ? "Group" : "")]).inserted
    }
  }

  /// The binding with its role, and the first of its subjects that a requester is.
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
