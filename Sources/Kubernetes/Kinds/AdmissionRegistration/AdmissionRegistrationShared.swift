internal import APIMachinery
internal import Documents

extension Cells {
  static func parameterKind(_ object: Value) -> String {
    guard let kind = object[path: "spec", "paramKind"] else { return unset }
    return kind.text("apiVersion") + "/" + kind.text("kind")
  }
}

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
