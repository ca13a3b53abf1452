internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension RuleChecker {
  /// Validates a workload's selector against the labels of its pod template.
  /// - Parameter title: how the error for an empty selector names the kind.
  /// - Returns: whether the selector is absent or well-formed.
  mutating func checkWorkloadSelector(_ spec: ReplicaSetSpec, of title: ByteString) -> Bool {
    let (selector, labels) = (spec.selector, spec.template.metadata.labels)
    if let selector, !Self.isValidSelector(selector) { return false }
    if let selector, selector.matchLabels.isEmpty, selector.matchExpressions.isEmpty {
      invalid(\.selector, of: spec, "empty selector is invalid for \(title)")
    } else if !Self.matches(selector, labels) {
      invalid(
        \ReplicaSetSpec.template.metadata.labels, spec[\.template.metadata.labels],
        "`selector` does not match template `labels`", hint: Self.difference(selector, labels))
    }
    return true
  }

  /// Validates what the specs of a ReplicaSet and a Deployment have in common.
  mutating func checkReplicaSet(_ spec: ReplicaSetSpec) {
    if checkWorkloadSelector(spec, of: "deployment") {
      checkPodsKeepRunning(spec, of: "ReplicaSet")
    } else {
      invalid(\.selector, of: spec, "invalid label selector")
      skip(\ReplicaSetSpec.template)
    }
    if spec.selector == nil { required(\ReplicaSetSpec.selector) }
  }

  /// Returns a hint that lists the selector's labels that the pod template lacks.
  private static func difference(_ selector: MetaV1LabelSelector?, _ labels: MapView<ByteString>)
    -> ByteString
  {
    let missing = (selector?.matchLabels ?? [:])
      .filter { labels[$0.key] != $0.value }.map { "\($0.key)=\($0.value)" }
    return missing.isEmpty ? "" : ": they lack \(missing.joined(separator: ", "))"
  }

  /// Returns whether an int-or-percent value is absent, malformed, `0` or `0%`.
  static func countsAsZero(_ value: Value?) -> Bool {
    guard let text = value?.string else { return value == nil || value == 0 }
    return Int(text.hasSuffix("%") ? text.dropLast() : text[...]) ?? 0 == 0
  }

}

/// A workload with revisions, whose names include `status.collisionCount`. That can only grow.
protocol RolloutStrategy: SubresourceStrategy {}

extension RolloutStrategy {
  func validate(
    _ subresource: ByteString, from old: Object, to new: Object, _ checker: inout RuleChecker
  ) {
    guard subresource == "status" else { return }
    let count = Deployment(new.raw).status.collisionCount
    checker.checkCounters(\.status.collisionCount, of: Deployment(new.raw))
    if let before = Deployment(old.raw).status.collisionCount, count ?? .min < before {
      checker.invalid(
        \Deployment.status.collisionCount, .integer(count ?? 0), "cannot be decremented")
    }
  }
}
