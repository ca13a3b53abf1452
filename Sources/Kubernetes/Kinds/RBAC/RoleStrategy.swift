internal import APIMachinery
internal import Documents
internal import Primitives

struct RoleStrategy: UntypedStrategy {
  var kinds: [ByteString] {
    ["rbac.authorization.k8s.io/Role", "rbac.authorization.k8s.io/ClusterRole"]
  }
  var nameRule: NameRules.Rule { .pathSegment }
  var allowsCreateOnUpdate: Bool { true }

  var typeChecks: TypeChecks { ["rbac.v1.Role rbac.v1.ClusterRole": { $0.checkRole($1) }] }
}

extension RuleChecker {
  mutating func checkRole(_ role: Value) {
    let isNamespaced = kind.hasSuffix("/Role")
    each("rules", of: role) { checker, _, rule in
      if rule["verbs"] == nil { checker.required("verbs", "verbs must contain at least one value") }
      if let paths = rule["nonResourceURLs"] {
        if isNamespaced {
          checker.invalid(
            "nonResourceURLs", paths, "namespaced rules cannot apply to non-resource URLs")
        }
        if ["apiGroups", "resources", "resourceNames"].contains(where: { rule[$0] != nil }) {
          checker.invalid(
            "nonResourceURLs", paths,
            "rules cannot apply to both regular resources and non-resource URLs")
        }
        return
      }
      for (field, title) in [("apiGroups", "api group"), ("resources", "resource")]
      where rule[field] == nil {
        checker.required(field, "resource rules must supply at least one \(title)")
      }
    }
    ifSet("aggregationRule", of: role) { checker, rule in
      let field = "clusterRoleSelectors"
      if rule[field] == nil {
        checker.required(
          field, "at least one clusterRoleSelector required if aggregationRule is non-nil")
      }
      checker.each(field, of: rule) { checker, _, selector in
        if !Self.isValidSelector(selector) { checker.invalid("", nil, "invalid label selector.") }
      }
    }
  }
}
