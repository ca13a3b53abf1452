internal import KeelsonDocuments
internal import KeelsonPrimitives

extension PolicyRule {
  /// Returns the parts of `wanted` that `held` does not cover, each with one verb and one resource or URL.
  /// If the budget is exceeded, nothing counts as covered.
  public static func missing(_ wanted: [PolicyRule], in held: [PolicyRule]) -> [PolicyRule] {
    var missing: [PolicyRule] = []
    // Binding a large role that one holds needs no comparison of each rule with each other.
    guard WorkBudget.spend(steps: 200 * held.count) else { return wanted }
    let same = Set(held)
    for rule in wanted where !same.contains(rule) {
      rule.forEachUncoveredPart(held) { part in
        let strings =
          part.verbs + part.apiGroups + part.resources + part.resourceNames + part.nonResourceURLs
        if WorkBudget.spend(bytes: strings.reduce(0) { $0 + 64 + $1.utf8.count }) {
          missing.append(part)
        }
      }
    }
    return WorkBudget.isExceeded ? wanted : missing
  }

  /// Visits the combinations of this rule's lists that no held rule allows. Each loop narrows the
  /// held rules, so covered combinations are never built.
  private func forEachUncoveredPart(_ held: [PolicyRule], _ body: (PolicyRule) -> Void) {
    narrow(held, by: \.apiGroups, Self.matches) { group, held in
      narrow(held, by: \.resources, Self.coversResource) { resource, held in
        narrow(held, by: \.verbs, Self.matches) { verb, held in
          if held.contains(where: \.resourceNames.isEmpty) { return }
          func part(_ names: [ByteString]) -> PolicyRule {
            PolicyRule(
              verbs: [verb], apiGroups: [group], resources: [resource], resourceNames: names)
          }
          if resourceNames.isEmpty { body(part([])) }
          narrow(held, by: \.resourceNames, { $0.contains($1) }) {
            if $1.isEmpty { body(part([$0])) }
          }
        }
      }
    }
    narrow(held, by: \.nonResourceURLs, Self.coversPath) { path, held in
      narrow(held, by: \.verbs, Self.matches) { verb, held in
        if held.contains(where: \.resourceNames.isEmpty) { return }
        body(PolicyRule(verbs: [verb], nonResourceURLs: [path]))
      }
    }
  }

  /// Calls `body` for each string in one of this rule's lists, with the held rules that cover it.
  private func narrow(
    _ held: [PolicyRule], by list: (PolicyRule) -> [ByteString],
    _ covers: ([ByteString], ByteString) -> Bool,
    _ body: (ByteString, [PolicyRule]) -> Void
  ) {
    if list(self).isEmpty || WorkBudget.isExceeded { return }
    let comparisons = held.reduce(10) { $0 + 5 + list($1).count }
    for text in list(self) {
      guard WorkBudget.spend(steps: comparisons * (2 + text.utf8.count / 64)) else { return }
      body(text, held.filter { covers(list($0), text) })
    }
  }

  private static func coversPath(_ patterns: [ByteString], _ path: ByteString) -> Bool {
    patterns.contains { covers($0, path: path) }
  }

  private static func coversResource(_ resources: [ByteString], _ resource: ByteString) -> Bool {
    if resources.contains("*") || resources.contains(resource) { return true }
    guard let slash = resource.utf8.firstIndex(of: UInt8(ascii: "/")) else { return false }
    return resources.contains("*" + ByteString(decoding: resource.utf8[slash...]))
  }

  /// Merges the verbs of rules for the same resource or object, as escalation errors list them.
  public static func compact(_ rules: [PolicyRule]) -> [PolicyRule] {
    var compacted: [PolicyRule] = []
    var indices: [[ByteString]: Int] = [:]
    for rule in rules {
      guard rule.apiGroups.count == 1, rule.resources.count == 1, rule.resourceNames.count < 2
      else {
        compacted.append(rule)
        continue
      }
      let subject = rule.apiGroups + rule.resources + rule.resourceNames
      guard let index = indices[subject] else {
        indices[subject] = compacted.count
        compacted.append(rule)
        continue
      }
      let existing = compacted[index]
      guard WorkBudget.spend(steps: 5 * existing.verbs.count * rule.verbs.count) else { break }
      compacted[index] = PolicyRule(
        verbs: existing.verbs + rule.verbs.filter { !existing.verbs.contains($0) },
        apiGroups: rule.apiGroups, resources: rule.resources, resourceNames: rule.resourceNames)
    }
    return compacted
  }
}
