internal import APIMachinery
internal import Documents

struct DaemonSetStrategy: ResourceStrategy {
  var kinds: [String] { ["apps/DaemonSet"] }
  var generation: GenerationPolicy { .countsChanges }
  var podTemplatePath: [String]? { ["spec", "template"] }
  var cells: [String: Cell] { Cells.daemonSetCells }
  var immutableFields: [ImmutableField] { [.init("spec.selector")] }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    setTemplateGeneration(&object, 1)
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    let count = Int64(old[path: "metadata", "annotations", Self.templateCount]?.string ?? "") ?? 1
    let isSame = object["spec"]?["template"] == old[path: "spec", "template"]
    setTemplateGeneration(&object, isSame ? count : count &+ 1)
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
      }
    ]
  }

  var fieldRules: FieldRules {
    [
      "apps.v1.RollingUpdateDaemonSet": [
        "maxSurge": .intOrCappedPercent, "maxUnavailable": .intOrCappedPercent,
      ],
      "apps.v1.DaemonSetSpec": [
        "minReadySeconds": .nonNegative, "revisionHistoryLimit": .nonNegative,
      ],
    ]
  }

  var typeRules: TypeChecks { ["apps.v1.DaemonSetSpec": { $0.checkDaemonSet($1) }] }

  private static let templateCount = "deprecated.daemonset.template.generation"

  private func setTemplateGeneration(_ object: inout Value.Object, _ count: Int64) {
    var metadata = object["metadata"]?.object ?? Value.Object()
    var annotations = metadata["annotations"]?.object ?? Value.Object()
    annotations[Self.templateCount] = .string(String(count))
    metadata["annotations"] = .object(annotations)
    object["metadata"] = .object(metadata)
  }
}

extension RuleChecker {
  mutating func checkDaemonSet(_ spec: Value) {
    checkWorkload(spec, isStrict: false)
    if let selector = spec["selector"], Self.isEmptySelector(selector) {
      invalid("selector", selector, "empty selector is invalid for daemonset")
    }
    let strategy = spec["updateStrategy"] ?? .emptyObject
    switch strategy["type"]?.string {
    case "OnDelete": break
    case "RollingUpdate":
      let update = strategy["rollingUpdate"]
      let surge = !Self.isZeroOrUnset(update?["maxSurge"])
      let field = "updateStrategy.rollingUpdate"
      switch (surge, !Self.isZeroOrUnset(update?["maxUnavailable"])) {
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
}

extension Cells {
  fileprivate static let daemonSetCells: [String: Cell] = joined(
    template,
    [
      "Desired": { object, _ in String(object.number("status", "desiredNumberScheduled")) },
      "Current": { object, _ in String(object.number("status", "currentNumberScheduled")) },
      "Ready": { object, _ in String(object.number("status", "numberReady")) },
      "Up-to-date": { object, _ in String(object.number("status", "updatedNumberScheduled")) },
      "Available": { object, _ in String(object.number("status", "numberAvailable")) },
      "Node Selector": { object, _ in
        labels(object[path: "spec", "template", "spec", "nodeSelector"])
      },
    ])
}
