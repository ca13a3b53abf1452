internal import Documents

extension PolicyRule {
  /// Returns the parts of `wanted` that `held` does not cover, each with one verb and one resource or URL.
  public static func missing(_ wanted: [PolicyRule], in held: [PolicyRule]) -> [PolicyRule] {
    wanted.flatMap(\.parts).filter { part in !held.contains { $0.covers(part) } }
  }

  /// The rule split into rules with one verb and one resource, object or URL each.
  private var parts: [PolicyRule] {
    var parts: [PolicyRule] = []
    for group in apiGroups {
      for resource in resources {
        for verb in verbs {
          let names = resourceNames.isEmpty ? [[]] : resourceNames.map { [$0] }
          parts += names.map {
            PolicyRule(verbs: [verb], apiGroups: [group], resources: [resource], resourceNames: $0)
          }
        }
      }
    }
    for path in nonResourceURLs {
      parts += verbs.map { PolicyRule(verbs: [$0], nonResourceURLs: [path]) }
    }
    return parts
  }

  /// Whether this rule allows everything that `part` allows.
  private func covers(_ part: PolicyRule) -> Bool {
    func hasAll(_ strings: [String], _ wanted: [String]) -> Bool {
      containsExact(strings, "*") || wanted.allSatisfy { containsExact(strings, $0) }
    }
    return hasAll(verbs, part.verbs) && hasAll(apiGroups, part.apiGroups)
      && part.resources.allSatisfy(coversResource)
      && part.nonResourceURLs.allSatisfy { path in
        nonResourceURLs.contains { Self.covers($0, path: path) }
      }
      && (resourceNames.isEmpty
        || !part.resourceNames.isEmpty
          && part.resourceNames.allSatisfy { containsExact(resourceNames, $0) })
  }

  private func coversResource(_ resource: String) -> Bool {
    if containsExact(resources, "*") || containsExact(resources, resource) { return true }
    guard let slash = resource.utf8.firstIndex(of: UInt8(ascii: "/")) else { return false }
    return containsExact(resources, "*" + String(decoding: resource.utf8[slash...], as: UTF8.self))
  }

  /// Merges the verbs of rules for the same resource or object, as escalation errors list them.
  public static func compact(_ rules: [PolicyRule]) -> [PolicyRule] {
    var compacted: [PolicyRule] = []
    var indices: [[ExactString]: Int] = [:]
    for rule in rules {
      guard rule.apiGroups.count == 1, rule.resources.count == 1, rule.resourceNames.count < 2
      else {
        compacted.append(rule)
        continue
      }
      let subject = (rule.apiGroups + rule.resources + rule.resourceNames).map(ExactString.init)
      guard let index = indices[subject] else {
        indices[subject] = compacted.count
        compacted.append(rule)
        continue
      }
      let existing = compacted[index]
      compacted[index] = PolicyRule(
        verbs: existing.verbs + rule.verbs.filter { !containsExact(existing.verbs, $0) },
        apiGroups: rule.apiGroups, resources: rule.resources, resourceNames: rule.resourceNames)
    }
    return compacted
  }
}
