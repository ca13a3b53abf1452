internal import APIMachinery
internal import Documents

extension RuleChecker {
  /// Validates a workload's selector against the labels of its pod template.
  /// - Parameter isStrict: whether an empty selector is rejected.
  mutating func checkWorkload(_ spec: Value, isStrict: Bool) {
    let labels = spec[path: "template", "metadata", "labels"]
    let selector = spec["selector"]
    if let selector, isStrict, Self.isEmptySelector(selector) {
      let title = kind.split(separator: "/").last.map { $0.lowercased() } ?? ""
      invalid("selector", selector, "empty selector is invalid for \(title)")
    } else if let selector, !Self.isValidSelector(selector) {
      invalid("selector", selector, "invalid label selector")
    } else if !Self.matches(selector, labels) {
      invalid(
        "template.metadata.labels", labels, "`selector` does not match template `labels`",
        hint: Self.difference(selector, labels))
    }
    if selector == nil { required("selector") }
    checkLongRunningPods(spec["template"])
  }

  /// Returns a hint that lists the selector's labels that the pod template lacks.
  static func difference(_ selector: Value?, _ labels: Value?) -> String {
    let missing = (selector?["matchLabels"]?.object?.members ?? [])
      .filter { labels?[$0.name] != $0.value }.map { "\($0.name)=\($0.value.string ?? "")" }
    return missing.isEmpty ? "" : ": they lack \(missing.joined(separator: ", "))"
  }

  static func isValidSelector(_ selector: Value) -> Bool {
    (selector["matchLabels"]?.object?.members ?? []).allSatisfy {
      NameRules.errorMessages(qualifiedName: $0.name).isEmpty
        && NameRules.errorMessages(labelValue: $0.value.string ?? "").isEmpty
    }
      && (selector["matchExpressions"]?.elements ?? []).allSatisfy {
        ["In", "NotIn", "Exists", "DoesNotExist"].contains($0["operator"]?.string ?? "")
          && NameRules.errorMessages(qualifiedName: $0["key"]?.string ?? "").isEmpty
      }
  }

  /// Returns whether an int-or-percent value is absent, `0` or `0%`.
  static func isZeroOrUnset(_ value: Value?) -> Bool {
    value == nil || value == 0 || value?.string.map { Int($0.dropLast()) == 0 } ?? false
  }

  /// Returns whether a selector has no requirements, and so matches all objects.
  static func isEmptySelector(_ selector: Value) -> Bool {
    selector["matchLabels"] == nil && selector["matchExpressions"] == nil
  }
}
