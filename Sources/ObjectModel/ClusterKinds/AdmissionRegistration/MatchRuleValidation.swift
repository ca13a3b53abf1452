internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension RuleChecker {
  /// Validates a rule that selects the requests for a webhook or a policy.
  mutating func checkAdmissionRule(_ rule: NamedRuleWithOperations) {
    requireWildcardList(\.operations, of: rule, "operations")
    requireWildcardList(\.apiGroups, of: rule, "API groups")
    requireWildcardList(\.apiVersions, of: rule, "API versions")
    check(\.resources, of: rule, .nonEmptyList)
    each(\.apiVersions, of: rule) { $0.check($2.raw, .present, at: "") }
    each(\.resources, of: rule) { $0.check($2.raw, .present, at: "") }
    checkResourceWildcards(of: rule)
    each(\.resourceNames, of: rule) { checker, _, name in
      checker.invalid("", name, NameRules.errorMessages(name: name, rule: .pathSegment))
    }
    rejectRepeats(rule.resourceNames.values, in: \NamedRuleWithOperations.resourceNames)
  }

  /// Rejects resources that a wildcard in the same list covers. As in kube-apiserver, the order matters.
  private mutating func checkResourceWildcards(of rule: NamedRuleWithOperations) {
    var earlier: Set<ByteString> = []
    var lastPlain = "*"
    each(\.resources, of: rule) { checker, _, name in
      let parts = name.parts(separatedBy: "/", maxSplits: 1)
      if parts.count == 2 {
        for wildcard in ["\(parts[0])/*", "*/\(parts[1])"] where earlier.contains(wildcard) {
          checker.invalid("", name.raw, "if '\(wildcard)' is present, must not specify \(name)")
        }
      } else if !name.isEmpty {
        lastPlain = name
      }
      earlier.insert(name)
    }
    if earlier.contains("*/*"), rule.resources.count > 1 {
      invalid(\.resources, of: rule, "if '*/*' is present, must not specify other resources")
    }
    if earlier.contains("*"), lastPlain != "*" {
      invalid(
        \.resources, of: rule,
        "if '*' is present, must not specify other resources without subresources")
    }
  }

  /// Validates the match conditions of a webhook or a policy.
  mutating func checkMatchConditions(of owner: MutatingWebhook) {
    let (conditions, field) = (owner.matchConditions, \MutatingWebhook.matchConditions)
    limit(field, of: owner, items: 64)
    each(field, of: owner) { checker, _, condition in
      checker.requireText(\.expression, of: condition)
      checker.check(\.name, of: condition, condition.name.isEmpty ? .present : .qualifiedName)
    }
    rejectRepeatedNames(conditions.map(\.name), in: field)
  }

  mutating func rejectRepeatedNames(_ names: [ByteString], in list: AnyKeyPath) {
    rejectRepeats(names.map { $0.isEmpty ? nil : $0.raw }, in: list, member: \MatchCondition.name)
  }

  /// Requires a string that is not only white space.
  mutating func requireText<View: ObjectView>(
    _ field: PartialKeyPath<View>, of owner: View, _ detail: ByteString = ""
  ) {
    if owner.string(field).trimmed.isEmpty { required(field, detail) }
  }
}
