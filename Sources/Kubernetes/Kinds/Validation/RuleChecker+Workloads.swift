internal import APIMachinery
internal import Documents

/// What the API server asks of what makes pods.
extension RuleChecker {
  /// Checks a selector against the labels of the pods that are made.
  /// - Parameter isStrict: whether a selector that takes all objects is refused.
  mutating func checkWorkload(_ spec: Value, isStrict: Bool) {
    let labels = spec[path: "template", "metadata", "labels"]
    let selector = spec["selector"]
    if let selector, isStrict, Self.isEmptySelector(selector) {
      let title = kind.split(separator: "/").last.map { $0.lowercased() } ?? ""
      invalid("selector", selector, "empty selector is invalid for \(title)")
    } else if let selector, !Self.isSound(selector) {
      invalid("selector", selector, "invalid label selector")
    } else if !Self.matches(selector, labels) {
      invalid(
        "template.metadata.labels", labels, "`selector` does not match template `labels`",
        hint: Self.difference(selector, labels))
    }
    if selector == nil { required("selector") }
    checkLastingPods(spec["template"])
  }

  /// Which labels of a selector the pods lack.
  private static func difference(_ selector: Value?, _ labels: Value?) -> String {
    let missing = (selector?["matchLabels"]?.object?.members ?? [])
      .filter { labels?[$0.name] != $0.value }.map { "\($0.name)=\($0.value.text ?? "")" }
    return missing.isEmpty ? "" : ": they lack \(missing.joined(separator: ", "))"
  }

  private static func isSound(_ selector: Value) -> Bool {
    (selector["matchLabels"]?.object?.members ?? []).allSatisfy {
      NameRules.errorMessages(qualifiedName: $0.name).isEmpty
        && NameRules.errorMessages(labelValue: $0.value.text ?? "").isEmpty
    }
      && (selector["matchExpressions"]?.elements ?? []).allSatisfy {
        ["In", "NotIn", "Exists", "DoesNotExist"].contains($0["operator"]?.text ?? "")
          && NameRules.errorMessages(qualifiedName: $0["key"]?.text ?? "").isEmpty
      }
  }

  /// Pods that somebody keeps running start again whenever they end.
  private mutating func checkLastingPods(_ template: Value?) {
    let spec = template?["spec"]
    if let policy = spec?["restartPolicy"], policy != "Always" {
      unsupported("template.spec.restartPolicy", policy, ["Always"])
    }
    if spec?["activeDeadlineSeconds"] != nil {
      forbidden(
        "template.spec.activeDeadlineSeconds",
        "activeDeadlineSeconds in ReplicaSet is not Supported")
    }
  }

  mutating func checkController(_ spec: Value) {
    let labels = spec[path: "template", "metadata", "labels"]
    let selector = spec["selector"]?.object?.members ?? []
    if selector.isEmpty { required("selector") }
    guard let template = spec["template"] else { return required("template") }
    if !selector.allSatisfy({ labels?[$0.name] == $0.value }) {
      invalid(
        "template.metadata.labels", labels, "`selector` does not match template `labels`")
    }
    checkLastingPods(template)
  }

  mutating func checkDeployment(_ spec: Value) {
    checkWorkload(spec, isStrict: true)
    if let deadline = spec["progressDeadlineSeconds"]?.integerValue, deadline >= 0,
      deadline <= spec["minReadySeconds"]?.integerValue ?? 0
    {
      invalid("progressDeadlineSeconds", .integer(deadline), "must be greater than minReadySeconds")
    }
    let strategy = spec["strategy"] ?? .emptyObject
    let update = strategy["rollingUpdate"]
    switch strategy["type"]?.text {
    case "Recreate":
      if update != nil {
        forbidden(
          "strategy.rollingUpdate", "may not be specified when strategy `type` is 'Recreate'")
      }
    case "RollingUpdate":
      if Self.isNothing(update?["maxSurge"]), Self.isNothing(update?["maxUnavailable"]) {
        invalid(
          "strategy.rollingUpdate.maxUnavailable", update?["maxUnavailable"],
          "may not be 0 when `maxSurge` is 0")
      }
    default:
      unsupported(
        "strategy", shown: InternalForm.text(strategy, as: .deploymentStrategy),
        ["Recreate", "RollingUpdate"], culprit: strategy["type"])
    }
  }

  /// Whether it is a count or a share of zero.
  private static func isNothing(_ value: Value?) -> Bool {
    value == nil || value == 0 || value?.text.map { Int($0.dropLast()) == 0 } ?? false
  }

  mutating func checkDaemonSet(_ spec: Value) {
    checkWorkload(spec, isStrict: false)
    if let selector = spec["selector"], Self.isEmptySelector(selector) {
      invalid("selector", selector, "empty selector is invalid for daemonset")
    }
    let strategy = spec["updateStrategy"] ?? .emptyObject
    switch strategy["type"]?.text {
    case "OnDelete": break
    case "RollingUpdate":
      let update = strategy["rollingUpdate"]
      let surge = !Self.isNothing(update?["maxSurge"])
      let field = "updateStrategy.rollingUpdate"
      switch (surge, !Self.isNothing(update?["maxUnavailable"])) {
      case (true, true):
        invalid(
          "\(field).maxSurge", update?["maxSurge"], "may not be set when maxUnavailable is non-zero"
        )
      case (false, false):
        required("\(field).maxUnavailable", "cannot be 0 when maxSurge is 0")
      default: break
      }
    default: unsupported("updateStrategy", strategy["type"], ["RollingUpdate", "OnDelete"])
    }
  }

  mutating func checkStatefulSet(_ spec: Value) {
    checkWorkload(spec, isStrict: true)
    let management = spec["podManagementPolicy"]
    if management != "OrderedReady", management != "Parallel" {
      invalid("podManagementPolicy", management, "must be 'OrderedReady' or 'Parallel'")
    }
    let strategy = spec["updateStrategy"] ?? .emptyObject
    switch strategy["type"]?.text {
    case "RollingUpdate": break
    case "OnDelete":
      if let update = strategy["rollingUpdate"] {
        invalid(
          "updateStrategy.rollingUpdate", update,
          "only allowed for updateStrategy 'RollingUpdate'")
      }
    default:
      invalid("updateStrategy", strategy["type"], "must be 'RollingUpdate' or 'OnDelete'")
    }
  }
}
