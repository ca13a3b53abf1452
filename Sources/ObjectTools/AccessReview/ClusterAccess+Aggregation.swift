internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// Aggregated ClusterRoles. Their own rules count too, because they apply until a controller
/// replaces them, and kube-controller-manager keeps them if the selectors match no rule.
extension ClusterAccess {
  /// Adds the rules of the selected roles to each aggregated one.
  mutating func aggregate() {
    for (name, role) in aggregatedRoles {
      var seen: Set<PolicyRule> = []
      let rules = (selectedRoles(of: name) + [role]).flatMap { PolicyRule.all(of: $0) }
      setRules(rules.filter { seen.insert($0).inserted }, of: name)
    }
  }

  /// Removes the rules that aggregation has added in an earlier state.
  mutating func dropRules(inheritedIn earlier: ClusterAccess) {
    for (name, role) in aggregatedRoles {
      let inherited = earlier.inheritedRules(of: name)
      setRules(PolicyRule.all(of: role).filter { !inherited.contains($0) }, of: name)
    }
  }

  /// Returns the rules that a role gets from roles that are not aggregated themselves.
  func inheritedRules(of name: RoleName) -> Set<PolicyRule> {
    let sources = selectedRoles(of: name).filter { $0["aggregationRule"] == nil }
    return Set(sources.flatMap { PolicyRule.all(of: $0) })
  }

  private var clusterRoles: [(key: RoleName, value: Value)] {
    roles.filter(\.key.namespace.isEmpty).sorted { $0.key.name < $1.key.name }
  }

  private var aggregatedRoles: [(key: RoleName, value: Value)] {
    clusterRoles.filter { $0.value["aggregationRule"] != nil }
  }

  /// Returns the roles that a role selects, directly or through other aggregated roles.
  private func selectedRoles(of name: RoleName) -> [Value] {
    guard let role = roles[name], role["aggregationRule"] != nil else { return [] }
    let candidates = clusterRoles
    var seen: Set = [name]
    var pending = [role]
    var selected: [Value] = []
    while let next = pending.popLast() {
      for selector in next.list("aggregationRule", "clusterRoleSelectors") {
        let matches = candidates.filter {
          let labels = $0.value[path: "metadata", "labels"]
          return ObjectRules.selects(selector, labels) && seen.insert($0.key).inserted
        }.map(\.value)
        pending += matches
        selected += matches
      }
    }
    return selected
  }

  private mutating func setRules(_ rules: [PolicyRule], of name: RoleName) {
    let role = roles[name]?.with("rules", .array(rules.map(\.value)))
    set(name.type.key(namespace: nil, name: name.name), role)
  }
}
