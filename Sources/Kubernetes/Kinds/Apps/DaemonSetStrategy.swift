internal import APIMachinery
internal import Documents
internal import Primitives

struct DaemonSetStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["apps/DaemonSet"] }
  var generation: GenerationPolicy { .countsChanges }
  var podTemplatePath: [ByteString]? { ["spec", "template"] }
  var cells: [ByteString: Cell] { Cells.daemonSetCells }
  var immutableFields: [ImmutableField<Value>] { [.init("spec.selector")] }

  func conversionError(in request: Value) -> ByteString? {
    guard let text = request.annotation(named: Self.templateCount)?.string, Int64(text) == nil
    else { return nil }
    return GoText.errorMessage(number: text, "ParseInt")
  }

  /// kube-apiserver's conversion always writes the annotation, so the manager of a request without it owns it.
  func defaultMetadata(of object: Value) -> Value {
    guard object[path: "metadata", "annotations", Self.templateCount] == nil,
      var members = object.object
    else { return object }
    setTemplateGeneration(&members, 0)
    return .object(members)
  }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    setTemplateGeneration(&object, templateGeneration(of: .object(object)))
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    let count = templateGeneration(of: old)
    let isSame = object["spec"]?["template"] == old[path: "spec", "template"]
    setTemplateGeneration(&object, isSame ? count : count &+ 1)
  }

  func validateStatus(of object: Value) -> [FieldError] {
    validateCounters(
      of: object,
      [
        "currentNumberScheduled", "numberMisscheduled", "desiredNumberScheduled", "numberReady",
        "observedGeneration", "updatedNumberScheduled", "numberAvailable", "numberUnavailable",
      ])
  }

  func validate(_ subresource: ByteString, from old: Value, to new: Value) -> [FieldError] {
    subresource == "status" ? validateCollisionCount(from: old, to: new) : []
  }

  var defaults: DefaultValues {
    [
      "apps.v1.DaemonSetSpec": ["revisionHistoryLimit": 10],
      "apps.v1.DaemonSetUpdateStrategy": ["type": "RollingUpdate"],
    ]
  }

  var computedDefaults: DefaultFunctions {
    [
      "apps.v1.DaemonSetUpdateStrategy": { strategy, _ in
        defaultRollingUpdate(&strategy, ["maxSurge": 0, "maxUnavailable": 1])
        // Even an unused `rollingUpdate` is stored with both fields.
        guard var update = strategy["rollingUpdate"]?.object else { return }
        for field in ["maxSurge", "maxUnavailable"] where update[field] == nil { update[field] = 0 }
        strategy["rollingUpdate"] = .object(update)
      }
    ]
  }

  var fieldRules: FieldRules {
    [
      "apps.v1.DaemonSetSpec": [
        "minReadySeconds": .nonNegative, "revisionHistoryLimit": .nonNegative,
      ]
    ]
  }

  var typeChecks: TypeChecks { ["apps.v1.DaemonSetSpec": { $0.checkDaemonSet($1) }] }

  private static let templateCount = "deprecated.daemonset.template.generation"

  private func templateGeneration(of object: Value) -> Int64 {
    max(1, Int64(object.string("metadata", "annotations", Self.templateCount)) ?? 1)
  }

  private func setTemplateGeneration(_ object: inout Value.Object, _ count: Int64) {
    var metadata = object["metadata"]?.object ?? Value.Object()
    var annotations = metadata["annotations"]?.object ?? Value.Object()
    annotations[Self.templateCount] = .string(ByteString(count))
    metadata["annotations"] = .object(annotations)
    object["metadata"] = .object(metadata)
  }
}

extension RuleChecker {
  mutating func checkDaemonSet(_ spec: Value) {
    _ = checkWorkloadSelector(spec, of: "daemonset")
    checkPodsKeepRunning(spec, of: "DaemonSet")
    ifSet("updateStrategy", of: spec) { checker, strategy in
      if strategy["type"] == "RollingUpdate" {
        checker.ifSet("rollingUpdate", of: strategy) { $0.checkDaemonSetRollout($1) }
      } else if strategy["type"] != "OnDelete" {
        checker.unsupported("", strategy["type"], ["RollingUpdate", "OnDelete"])
      }
    }
  }

  private mutating func checkDaemonSetRollout(_ update: Value) {
    checkMembers(
      of: update, ["maxUnavailable": .intOrCappedPercent, "maxSurge": .intOrCappedPercent])
    switch (Self.countsAsZero(update["maxSurge"]), Self.countsAsZero(update["maxUnavailable"])) {
    case (false, false):
      invalid("maxSurge", update["maxSurge"], "may not be set when maxUnavailable is non-zero")
    case (true, true): required("maxUnavailable", "cannot be 0 when maxSurge is 0")
    default: break
    }
  }
}

extension Cells {
  fileprivate static let daemonSetCells: [ByteString: Cell] = joined(
    template,
    [
      "Desired": { object, _ in ByteString(object.number("status", "desiredNumberScheduled")) },
      "Current": { object, _ in ByteString(object.number("status", "currentNumberScheduled")) },
      "Ready": { object, _ in ByteString(object.number("status", "numberReady")) },
      "Up-to-date": { object, _ in ByteString(object.number("status", "updatedNumberScheduled")) },
      "Available": { object, _ in ByteString(object.number("status", "numberAvailable")) },
      "Node Selector": { object, _ in
        labels(object[path: "spec", "template", "spec", "nodeSelector"])
      },
    ])
}
