internal import Documents

extension RuleChecker {
  mutating func checkAdmissionRule(_ rule: Value, at field: String) {
    for list in ["operations", "apiGroups", "apiVersions", "resources"]
    where (rule[list]?.elements ?? []).isEmpty {
      required("\(field).\(list)")
    }
  }

  mutating func checkConstraints(_ spec: Value) {
    guard let constraints = spec["matchConstraints"] else { return required("matchConstraints") }
    let rules = constraints["resourceRules"]?.elements ?? []
    if rules.isEmpty { required("matchConstraints.resourceRules") }
    for (index, rule) in rules.enumerated() {
      checkAdmissionRule(rule, at: "matchConstraints.resourceRules[\(index)]")
    }
  }
}
