internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct RoleStrategy: ResourceStrategy {
  typealias Object = ClusterRole

  static let kinds = ["rbac.authorization.k8s.io/Role", "rbac.authorization.k8s.io/ClusterRole"]
  static let traits = KindTraits {
    $0.nameRule = .pathSegment
    $0.allowsCreateOnUpdate = true
  }

  static let typeRules: [TypeRule] = [
    .check(ClusterRole.self, also: KeelsonAPITypes.Role.self) { $0.checkRole($1) }
  ]
}

extension RuleChecker {
  mutating func checkRole(_ role: ClusterRole) {
    let isNamespaced = kind.hasSuffix("/Role")
    each(\.rules, of: role) { checker, _, rule in
      checker.require(\.verbs, of: rule, "verbs must contain at least one value")
      if !rule.nonResourceURLs.isEmpty {
        if isNamespaced {
          checker.invalid(
            \.nonResourceURLs, of: rule, "namespaced rules cannot apply to non-resource URLs")
        }
        if ![rule.apiGroups, rule.resources, rule.resourceNames].allSatisfy(\.isEmpty) {
          checker.invalid(
            \.nonResourceURLs, of: rule,
            "rules cannot apply to both regular resources and non-resource URLs")
        }
        return
      }
      checker.require(\.apiGroups, of: rule, "resource rules must supply at least one api group")
      checker.require(\.resources, of: rule, "resource rules must supply at least one resource")
    }
    ifSet(\.aggregationRule, of: role) { checker, rule in
      let field = \AggregationRule.clusterRoleSelectors
      checker.require(
        field, of: rule, "at least one clusterRoleSelector required if aggregationRule is non-nil")
      checker.each(field, of: rule) { checker, _, selector in
        if !Self.isValidSelector(selector) { checker.invalid("", nil, "invalid label selector.") }
      }
    }
  }
}
