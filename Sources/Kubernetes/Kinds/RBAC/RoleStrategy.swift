internal import APIMachinery
internal import APITypes
internal import Documents
internal import Primitives

struct RoleStrategy: ResourceStrategy {
  typealias Object = ClusterRole

  var kinds: [ByteString] {
    ["rbac.authorization.k8s.io/Role", "rbac.authorization.k8s.io/ClusterRole"]
  }
  var traits: KindTraits {
    KindTraits {
      $0.nameRule = .pathSegment
      $0.allowsCreateOnUpdate = true
    }
  }

  var typeRules: [TypeRule] {
    [.check(ClusterRole.self, also: APITypes.Role.self) { $0.checkRole($1) }]
  }
}

extension RuleChecker {
  mutating func checkRole(_ role: ClusterRole) {
    typealias Rule = RbacV1PolicyRule
    let isNamespaced = kind.hasSuffix("/Role")
    each(\.rules, of: role) { checker, _, rule in
      if rule.verbs.isEmpty {
        checker.required(\Rule.verbs, "verbs must contain at least one value")
      }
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
      for (field, title) in [(\Rule.apiGroups, "api group"), (\Rule.resources, "resource")]
      where rule[field] == nil {
        checker.required(field, "resource rules must supply at least one \(title)")
      }
    }
    ifSet(\.aggregationRule, of: role) { checker, rule in
      let field = \AggregationRule.clusterRoleSelectors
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
