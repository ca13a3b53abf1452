internal import APIMachinery
internal import Documents

extension RuleChecker {
  /// Checks a selector against the labels of the pods that are made.
  /// - Parameter isStrict: whether a selector that takes all objects is refused.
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

  /// Which labels of a selector the pods lack.
  static func difference(_ selector: Value?, _ labels: Value?) -> String {
    let missing = (selector?["matchLabels"]?.object?.members ?? [])
      .filter { labels?[$0.name] != $0.value }.map { "\($0.name)=\($0.value.text ?? "")" }
    return missing.isEmpty ? "" : ": they lack \(missing.joined(separator: ", "))"
  }

  static func isValidSelector(_ selector: Value) -> Bool {
    (selector["matchLabels"]?.object?.members ?? []).allSatisfy {
      NameRules.errorMessages(qualifiedName: $0.name).isEmpty
        && NameRules.errorMessages(labelValue: $0.value.text ?? "").isEmpty
    }
      && (selector["matchExpressions"]?.elements ?? []).allSatisfy {
        ["In", "NotIn", "Exists", "DoesNotExist"].contains($0["operator"]?.text ?? "")
          && NameRules.errorMessages(qualifiedName: $0["key"]?.text ?? "").isEmpty
      }
  }

  /// Whether it is a count or a share of zero.
  static func isZeroOrUnset(_ value: Value?) -> Bool {
    value == nil || value == 0 || value?.text.map { Int($0.dropLast()) == 0 } ?? false
  }

  /// Whether a selector asks for nothing, which would take all objects.
  static func isEmptySelector(_ selector: Value) -> Bool {
    selector["matchLabels"] == nil && selector["matchExpressions"] == nil
  }
}
