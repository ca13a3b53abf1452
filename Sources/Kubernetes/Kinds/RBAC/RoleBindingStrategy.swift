internal import APIMachinery
internal import Documents
internal import Primitives

struct RoleBindingStrategy: UntypedStrategy {
  var kinds: [ByteString] {
    ["rbac.authorization.k8s.io/RoleBinding", "rbac.authorization.k8s.io/ClusterRoleBinding"]
  }
  var nameRule: NameRules.Rule { .pathSegment }
  var allowsCreateOnUpdate: Bool { true }
  var cells: [ByteString: Cell] { Cells.roleBindingCells }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    if old["roleRef"] == new["roleRef"] { return [] }
    let role = GoStruct.text(new["roleRef"] ?? .emptyObject, as: .roleReference)
    return [
      FieldError(
        reason: .invalid, field: "roleRef", message: "Invalid value: \(role): cannot change roleRef"
      )
    ]
  }

  var defaults: DefaultValues { ["rbac.v1.RoleRef": ["apiGroup": "rbac.authorization.k8s.io"]] }

  var computedDefaults: DefaultFunctions {
    [
      "rbac.v1.Subject": { subject, _ in
        if subject["apiGroup"] == nil, ["User", "Group"].contains(subject["kind"]?.string) {
          subject["apiGroup"] = "rbac.authorization.k8s.io"
        }
      }
    ]
  }

  var fieldRules: FieldRules {
    [
      "rbac.v1.RoleRef": ["kind": .custom],
      "rbac.v1.Subject": ["kind": .custom],
    ]
  }

  var typeChecks: TypeChecks {
    ["rbac.v1.RoleBinding rbac.v1.ClusterRoleBinding": { $0.checkBinding($1) }]
  }
}

extension RuleChecker {
  private static let rbacGroup = "rbac.authorization.k8s.io"

  mutating func checkBinding(_ binding: Value) {
    let isNamespaced = kind.hasSuffix("/RoleBinding")
    let role = binding["roleRef"] ?? .emptyObject
    if role["apiGroup"]?.string != Self.rbacGroup {
      unsupported("roleRef.apiGroup", role["apiGroup"], [Self.rbacGroup])
    }
    let kinds = isNamespaced ? ["Role", "ClusterRole"] : ["ClusterRole"]
    if !kinds.contains(role["kind"]?.string ?? "") {
      unsupported("roleRef.kind", role["kind"] ?? "", kinds)
    }
    let name = role.string("name")
    invalid("roleRef.name", name, NameRules.errorMessages(name: name, rule: .pathSegment))
    each("subjects", of: binding) { checker, _, subject in
      let group = subject["apiGroup"]?.string ?? ""
      switch subject["kind"]?.string ?? "" {
      case "ServiceAccount":
        checker.check(subject["name"], .subdomain, at: "name")
        if !group.isEmpty { checker.unsupported("apiGroup", .string(group), [""]) }
        // In a RoleBinding, the namespace defaults to that of the binding.
        if !isNamespaced, Value.isMissing(subject["namespace"]) { checker.required("namespace") }
      case "User", "Group":
        if group != Self.rbacGroup {
          checker.unsupported("apiGroup", .string(group), [Self.rbacGroup])
        }
      case let other:
        checker.unsupported("kind", .string(other), ["ServiceAccount", "User", "Group"])
      }
    }
  }
}

extension Cells {
  fileprivate static let roleBindingCells: [ByteString: Cell] = [
    "Role": { object, _ in object.string("roleRef", "kind") + "/" + object.string("roleRef", "name")
    },
    "Users": { object, _ in subjects(object, "User") },
    "Groups": { object, _ in subjects(object, "Group") },
    "ServiceAccounts": { object, _ in subjects(object, "ServiceAccount") },
  ]

  private static func subjects(_ object: Value, _ kind: ByteString) -> ByteString {
    object.list("subjects").filter { $0.string("kind") == kind }
      .map { subject in
        let namespace = kind == "ServiceAccount" ? subject.string("namespace") + "/" : ""
        return namespace + subject.string("name")
      }
      .joined(separator: ", ")
  }
}
