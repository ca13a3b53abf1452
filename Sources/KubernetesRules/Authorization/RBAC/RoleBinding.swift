internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct RoleBinding: Sendable {
  struct Subject: Hashable, Sendable {
    /// `User`, `Group` or `ServiceAccount`.
    var kind: ByteString
    /// The subject's name in messages; `NAME/NAMESPACE` for a service account.
    var title: ByteString
    /// The user or group name to match.
    var name: ByteString

    var isGroup: Bool { kind == "Group" }

    /// Parses a subject; nil for an unknown kind, or for a service account without a namespace.
    init?(_ subject: KeelsonAPITypes.Subject, in namespace: ByteString) {
      kind = subject.text(\.kind)
      title = subject.text(\.name)
      switch kind {
      case "User", "Group": name = title
      case "ServiceAccount":
        let own = subject.text(\.namespace, or: namespace)
        if own.isEmpty { return nil }
        name = UserInfo.name(ofAccount: title, in: own)
        title += "/\(own)"
      default: return nil
      }
    }
  }

  let name: ByteString
  /// The binding's namespace; empty for a ClusterRoleBinding.
  let namespace: ByteString
  let roleKind: ByteString
  let roleName: RBACIndex.RoleName
  let subjects: [Subject]
  /// The index of the bound role in `RBACIndex`.
  var role = 0
  var change = RBACIndex.Change()

  init(_ binding: Value, _ identity: (namespace: ByteString?, name: ByteString)) {
    let binding = KeelsonAPITypes.RoleBinding(binding)
    name = identity.name
    let namespace = identity.namespace ?? ""
    self.namespace = namespace
    roleKind = binding.roleRef.text(\.kind)
    roleName = RBACIndex.RoleName(
      namespace: roleKind == "Role" ? namespace : "",
      name: binding.roleRef.text(\.name))
    subjects = binding.subjects.compactMap { Subject($0, in: namespace) }
  }

  var distinctSubjects: [Subject] {
    var seen: Set<AccessSubject> = []
    return subjects.filter { seen.insert(AccessSubject($0.name, isGroup: $0.isGroup)).inserted }
  }

  /// Describes the binding, its role, and the first subject that matches the user.
  func description(for user: UserInfo) -> ByteString {
    let subject = subjects.first { AccessSubject($0.name, isGroup: $0.isGroup).includes(user) }
    let title =
      namespace.isEmpty
      ? "ClusterRoleBinding \(GoText.quoted(name))"
      : "RoleBinding \(GoText.quoted("\(name)/\(namespace)"))"
    return "\(title) of \(roleKind) \(GoText.quoted(roleName.name)) to "
      + "\(subject?.kind ?? "") \(GoText.quoted(subject?.title ?? ""))"
  }
}
