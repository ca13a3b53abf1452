internal import APIMachinery
internal import Documents
internal import Primitives

extension RuleChecker {
  /// Validates a workload's selector against the labels of its pod template.
  /// - Parameter title: how the error for an empty selector names the kind.
  /// - Returns: whether the selector is absent or well-formed.
  mutating func checkWorkloadSelector(_ spec: Value, of title: ByteString) -> Bool {
    let labels = spec[path: "template", "metadata", "labels"]
    let selector = spec["selector"]
    if let selector, !Self.isValidSelector(selector) { return false }
    if let selector, selector["matchLabels"] == nil, selector["matchExpressions"] == nil {
      invalid("selector", selector, "empty selector is invalid for \(title)")
    } else if !Self.matches(selector, labels) {
      invalid(
        "template.metadata.labels", labels, "`selector` does not match template `labels`",
        hint: Self.difference(selector, labels))
    }
    return true
  }

  /// Validates what the specs of a ReplicaSet and a Deployment have in common.
  mutating func checkReplicaSet(_ spec: Value) {
    if checkWorkloadSelector(spec, of: "deployment") {
      checkPodsKeepRunning(spec, of: "ReplicaSet")
    } else {
      invalid("selector", spec["selector"], "invalid label selector")
      skippedFields.append("template")
    }
    if spec["selector"] == nil { required("selector") }
  }

  /// Rejects a pod template whose pods would terminate by themselves.
  mutating func checkPodsKeepRunning(_ spec: Value, of title: ByteString) {
    let pod = spec[path: "template", "spec"]
    if let policy = pod?["restartPolicy"], policy != "Always" {
      unsupported("template.spec.restartPolicy", policy, ["Always"])
    }
    if pod?["activeDeadlineSeconds"] != nil {
      forbidden(
        "template.spec.activeDeadlineSeconds", "activeDeadlineSeconds in \(title) is not Supported")
    }
  }

  /// Returns a hint that lists the selector's labels that the pod template lacks.
  private static func difference(_ selector: Value?, _ labels: Value?) -> ByteString {
    let missing = (selector?["matchLabels"]?.object?.members ?? [])
      .filter { labels?[$0.name] != $0.value }.map { "\($0.name)=\($0.value.string ?? "")" }
    return missing.isEmpty ? "" : ": they lack \(missing.joined(separator: ", "))"
  }

  static func isValidSelector(_ selector: Value) -> Bool {
    collect(selector) { $0.checkLabelSelector(selector) }.isEmpty
  }

  /// Returns whether an int-or-percent value is absent, malformed, `0` or `0%`.
  static func countsAsZero(_ value: Value?) -> Bool {
    guard let text = value?.string else { return value == nil || value == 0 }
    return Int(text.hasSuffix("%") ? text.dropLast() : text[...]) ?? 0 == 0
  }
}

extension ResourceStrategy {
  /// Rejects negative values of the given status fields.
  func validateCounters(of object: Value, _ fields: [ByteString]) -> [FieldError] {
    fields.filter { object.number("status", $0) < 0 }.map {
      .invalid("status.\($0)", object[path: "status", $0], "must be greater than or equal to 0")
    }
  }

  /// Validates a change of `status.collisionCount`, which is part of the names of revisions and can only grow.
  func validateCollisionCount(from old: Value, to new: Value) -> [FieldError] {
    let errors = validateCounters(of: new, ["collisionCount"])
    let count = new[path: "status", "collisionCount"]?.integerValue
    guard let before = old[path: "status", "collisionCount"]?.integerValue, count ?? .min < before
    else { return errors }
    return errors + [
      .invalid("status.collisionCount", .integer(count ?? 0), "cannot be decremented")
    ]
  }
}
