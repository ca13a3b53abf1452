internal import APIMachinery
internal import Documents

struct HorizontalPodAutoscalerStrategy: ResourceStrategy {
  var kinds: [String] { ["autoscaling/HorizontalPodAutoscaler"] }
  var cells: [String: Cell] { Cells.horizontalPodAutoscalerCells }

  var defaults: DefaultValues {
    [
      "autoscaling.v1.HorizontalPodAutoscalerSpec autoscaling.v2.HorizontalPodAutoscalerSpec": [
        "minReplicas": 1
      ]
    ]
  }

  var computedDefaults: DefaultFunctions {
    [
      "autoscaling.v1.HorizontalPodAutoscaler": { hpa, _ in HPAConversion.defaultTarget(&hpa) },
      "autoscaling.v2.HorizontalPodAutoscalerSpec": { spec, _ in defaultMetricsAndBehavior(&spec) },
    ]
  }

  var fieldRules: FieldRules {
    [
      "autoscaling.v2.HPAScalingRules": ["stabilizationWindowSeconds": .custom],
      "autoscaling.v2.HPAScalingPolicy": ["value": .positive, "periodSeconds": .within(1, 1800)],
    ]
  }

  var typeRules: TypeChecks {
    [
      "autoscaling.v1.HorizontalPodAutoscalerSpec autoscaling.v2.HorizontalPodAutoscalerSpec": {
        $0.checkHPA($1)
      },
      "autoscaling.v2.HPAScalingRules": { $0.checkScalingRules($1) },
      "autoscaling.v2.MetricSpec": { $0.checkMetric($1) },
    ]
  }

  private func defaultMetricsAndBehavior(_ spec: inout Value.Object) {
    if spec["metrics"] == nil {
      spec["metrics"] = .array([
        .object([
          "type": "Resource",
          "resource": .object([
            "name": "cpu",
            "target": .object(["type": "Utilization", "averageUtilization": 80]),
          ]),
        ])
      ])
    }
    guard case .object(var behavior)? = spec["behavior"] else { return }
    for (name, defaults) in [("scaleUp", Self.up), ("scaleDown", Self.down)] {
      var rules = behavior[name]?.object ?? Value.Object()
      for field in defaults.members where rules[field.name] == nil {
        rules[field.name] = field.value
      }
      behavior[name] = .object(rules)
    }
    spec["behavior"] = .object(behavior)
  }

  private static let doubling = Value.object(["type": "Percent", "value": 100, "periodSeconds": 15])

  private static let up: Value.Object = [
    "stabilizationWindowSeconds": 0, "selectPolicy": "Max",
    "policies": .array([
      .object(["type": "Pods", "value": 4, "periodSeconds": 15]), doubling,
    ]),
  ]

  private static let down: Value.Object = ["selectPolicy": "Max", "policies": .array([doubling])]
}

extension RuleChecker {
  mutating func checkHPA(_ spec: Value) {
    let low = spec["minReplicas"]?.integerValue ?? 1
    let high = spec["maxReplicas"]?.integerValue ?? 0
    if low < 1 {
      invalid("minReplicas", .integer(low), "must be greater than or equal to 1")
      let metrics = spec["metrics"]?.elements ?? []
      if !metrics.contains(where: { $0["type"] == "Object" || $0["type"] == "External" }) {
        forbidden(
          "metrics",

          "must specify at least one Object or External metric to support scaling to zero replicas")
      }
    }
    if high < 1 { required("maxReplicas", "must be set and greater than 0") }
    if high < low {
      invalid("maxReplicas", .integer(high), "must be greater than or equal to `minReplicas`")
    }
    let target = spec["scaleTargetRef"]
    let version = target?["apiVersion"]?.string ?? ""
    if ResourceTable.groupAndVersion(version).group.isEmpty,
      target?["kind"] != "ReplicationController"
    {
      invalid("scaleTargetRef.apiVersion", version, ["apiVersion must specify API group"])
    }
  }

  /// The field that holds the source of each metric type.
  private static let metricSources = [
    "Object": "object", "Pods": "pods", "Resource": "resource", "External": "external",
    "ContainerResource": "containerResource",
  ]

  mutating func checkMetric(_ metric: Value) {
    guard let type = metric["type"]?.string, !type.isEmpty else { return }
    guard let source = Self.metricSources[type] else {
      return unsupported("type", .string(type), Self.metricSources.keys.sorted())
    }
    guard let contents = metric[source] else {
      return required(source, "must populate information for the given metric source")
    }
    let target = contents["target"] ?? .emptyObject
    let quantities = ["averageUtilization", "averageValue", "value"].filter { target[$0] != nil }
    if quantities.isEmpty {
      required("\(source).target", "must set an amount")
    }
    if let share = target["averageUtilization"]?.integerValue, share < 1 {
      invalid("\(source).target.averageUtilization", .integer(share), "must be greater than 0")
    }
  }

  mutating func checkScalingRules(_ rules: Value) {
    guard let seconds = rules["stabilizationWindowSeconds"]?.integerValue else { return }
    let field = "stabilizationWindowSeconds"
    if seconds < 0 { invalid(field, .integer(seconds), "must be greater than or equal to zero") }
    if seconds > 3600 { invalid(field, .integer(seconds), "must be less than or equal to 3600") }
  }
}

extension Cells {
  fileprivate static let horizontalPodAutoscalerCells: [String: Cell] = [
    "Reference": { object, _ in
      object.string("spec", "scaleTargetRef", "kind") + "/"
        + object.string("spec", "scaleTargetRef", "name")
    },
    "Targets": { object, _ in targets(object) },
    "MinPods": { object, _ in object.string("spec", "minReplicas", or: unset) },
    "MaxPods": { object, _ in String(object.number("spec", "maxReplicas")) },
    "Replicas": { object, _ in String(object.number("status", "currentReplicas")) },
  ]

  /// Prints the first two metrics as `current/target`, followed by the number of further metrics.
  private static func targets(_ object: Value) -> String {
    var texts: [String] = []
    let metrics = object.list("spec", "metrics")
    let current = object.list("status", "currentMetrics")
    for (index, metric) in metrics.enumerated() {
      texts.append(target(metric, current.indices.contains(index) ? current[index] : nil))
    }
    if metrics.isEmpty,
      let wanted = object[path: "spec", "targetCPUUtilizationPercentage"]?.integerValue
    {
      let now = object[path: "status", "currentCPUUtilizationPercentage"]?.integerValue
      texts.append("cpu: \(now.map { "\($0)%" } ?? unknown)/\(wanted)%")
    }
    if texts.isEmpty { return none }
    let text = texts.prefix(2).joined(separator: ", ")
    return texts.count > 2 ? "\(text) + \(texts.count - 2) more..." : text
  }

  private static func target(_ metric: Value, _ status: Value?) -> String {
    let type = metric.string("type")
    guard ["External", "Pods", "Object", "Resource", "ContainerResource"].contains(type) else {
      return "<unknown type>"
    }
    // The source field is named after the metric type, with a lower-case initial.
    let member = (type.first.map { String($0).lowercased() } ?? "") + type.dropFirst()
    let wanted = metric[path: member, "target"]
    let current = status?[path: member, "current"]
    let prefix = type.hasSuffix("Resource") ? metric.string(member, "name") + ": " : ""
    if type.hasSuffix("Resource"), wanted?["averageValue"] == nil {
      func percent(_ value: Value?, _ missing: String) -> String {
        value?["averageUtilization"]?.integerValue.map { "\($0)%" } ?? missing
      }
      return "\(prefix)\(percent(current, unknown))/\(percent(wanted, "<auto>"))"
    }
    let isAverage = wanted?["averageValue"] != nil || type == "Pods"
    let field = isAverage ? "averageValue" : "value"
    let suffix = isAverage && (type == "External" || type == "Object") ? " (avg)" : ""
    return
      "\(prefix)\(current?.string(field, or: unknown) ?? unknown)/\(wanted?.string(field) ?? "")\(suffix)"
  }
}
