internal import APIMachinery
internal import Documents

struct RoleStrategy: ResourceStrategy {
  var kinds: [String] {
    ["rbac.authorization.k8s.io/Role", "rbac.authorization.k8s.io/ClusterRole"]
  }
  var nameRule: NameRules.Rule { .pathSegment }
  var allowsCreateOnUpdate: Bool { true }

  var typeRules: TypeChecks { ["rbac.v1.Role rbac.v1.ClusterRole": { $0.checkRole($1) }] }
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
        } else if rule["apiGroups"] != nil || rule["resources"] != nil {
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
  }
}
