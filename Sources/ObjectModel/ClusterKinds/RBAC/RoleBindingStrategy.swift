internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct RoleBindingStrategy: ResourceStrategy {
  typealias Object = RoleBinding

  static let kinds = [
    "rbac.authorization.k8s.io/RoleBinding", "rbac.authorization.k8s.io/ClusterRoleBinding",
  ]
  static let traits = KindTraits {
    $0.nameRule = .pathSegment
    $0.allowsCreateOnUpdate = true
  }

  func validateUpdate(from old: RoleBinding, to new: RoleBinding, _ checker: inout RuleChecker) {
    if old.roleRef == new.roleRef { return }
    let role = GoStruct.text(new[\.roleRef] ?? .emptyObject, as: .roleReference)
    checker.invalid(\RoleBinding.roleRef, shown: role, "cannot change roleRef")
  }

  static let typeRules: [TypeRule] = [
    .defaults(RoleRef.self, values: [\.apiGroup: RuleChecker.rbacGroup.raw]),
    .computedDefaults(Subject.self) { subject, _ in
      if subject.apiGroup.isEmpty, ["User", "Group"].contains(subject.kind) {
        subject.apiGroup = RuleChecker.rbacGroup
      }
    },
    .fields(RoleRef.self, also: Subject.self, rules: [\.kind: .custom]),
    .check(RoleBinding.self, also: ClusterRoleBinding.self) { $0.checkBinding($1) },
  ]
}

extension RuleChecker {
  fileprivate static let rbacGroup = "rbac.authorization.k8s.io"

  mutating func checkBinding(_ binding: RoleBinding) {
    let isNamespaced = kind.hasSuffix("/RoleBinding")
    let kinds = isNamespaced ? ["Role", "ClusterRole"] : ["ClusterRole"]
    check(\.roleRef.apiGroup, of: binding, .alwaysOneOf([Self.rbacGroup]))
    check(\.roleRef.kind, of: binding, .alwaysOneOf(kinds))
    check(pathSegments: \.roleRef.name, of: binding)
    each(\.subjects, of: binding) { checker, _, subject in
      switch subject.kind {
      case "ServiceAccount":
        checker.checkMembers(of: subject, [\.name: .subdomain, \.apiGroup: .alwaysOneOf([""])])
        // In a RoleBinding, the namespace defaults to that of the binding.
        if !isNamespaced { checker.require(\.namespace, of: subject) }
      case "User", "Group": checker.check(\.apiGroup, of: subject, .alwaysOneOf([Self.rbacGroup]))
      case let other:
        checker.unsupported(\Subject.kind, other.raw, ["ServiceAccount", "User", "Group"])
      }
    }
  }
}

extension RoleBindingStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<RoleBinding>] = [
    "Role": { binding, _ in "\(binding.roleRef.kind)/\(binding.roleRef.name)" },
    "Users": { binding, _ in subjects(binding, "User") },
    "Groups": { binding, _ in subjects(binding, "Group") },
    "ServiceAccounts": { binding, _ in subjects(binding, "ServiceAccount") },
  ]

  private static func subjects(_ binding: RoleBinding, _ kind: ByteString) -> ByteString {
    binding.subjects.filter { $0.kind == kind }
      .map { kind == "ServiceAccount" ? "\($0.namespace)/\($0.name)" : $0.name }
      .joined(separator: ", ")
  }
}
