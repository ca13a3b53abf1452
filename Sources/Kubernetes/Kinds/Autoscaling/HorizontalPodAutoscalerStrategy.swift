internal import APIMachinery
internal import Documents
internal import Primitives

struct HorizontalPodAutoscalerStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["autoscaling/HorizontalPodAutoscaler"] }
  var cells: [ByteString: Cell] { Cells.horizontalPodAutoscalerCells }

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

  /// Makes a v1 status agree with the annotation that holds the current metrics, as a conversion to v2 and back does.
  func normalize(_ object: Value) -> Value {
    guard object["apiVersion"] == "autoscaling/v1" else { return object }
    return object.resetting(
      [["metadata", "annotations"], ["status", "currentCPUUtilizationPercentage"]],
      to: HPAConversion.older(HPAConversion.newer(object)))
  }

  /// The request's manager owns the annotation that follows from a v1 status, although that status is discarded.
  func merge(_ subresource: ByteString, of proposed: Value, into old: Value, now: Value) -> Value? {
    subresource.isEmpty && proposed["apiVersion"] == "autoscaling/v1"
      ? proposed.resetting([["status"]], to: old) : nil
  }

  func validateEmptyLists(in request: Value) -> [FieldError] {
    ["scaleUp", "scaleDown"].filter {
      request[path: "spec", "behavior", $0, "policies"] == .array([])
    }.map {
      .required("spec.behavior.\($0).policies", "must specify at least one Policy")
    }
  }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    HPAConversion.dropStatusAnnotations(&object)
  }

  func validateStatus(of object: Value) -> [FieldError] {
    validateCounters(of: object, ["currentReplicas", "desiredReplicas"])
  }

  var fieldRules: FieldRules {
    [
      """
      autoscaling.v1.CrossVersionObjectReference autoscaling.v2.CrossVersionObjectReference \
      autoscaling.v2.ContainerResourceMetricSource autoscaling.v2.HPAScalingPolicy \
      autoscaling.v2.HPAScalingRules autoscaling.v2.MetricIdentifier autoscaling.v2.MetricSpec \
      autoscaling.v2.MetricTarget autoscaling.v2.ResourceMetricSource
      """: ["*": .custom]
    ]
  }

  var typeChecks: TypeChecks {
    [
      // Errors name the fields of v2, whatever the version of the request.
      "autoscaling.v1.HorizontalPodAutoscaler": { checker, hpa in
        checker.ifSet("spec", of: HPAConversion.newer(hpa)) { $0.checkHPA($1) }
      },
      "autoscaling.v2.HorizontalPodAutoscalerSpec": { $0.checkHPA($1) },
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

extension Cells {
  fileprivate static let horizontalPodAutoscalerCells: [ByteString: Cell] = [
    "Reference": { object, _ in
      object.string("spec", "scaleTargetRef", "kind") + "/"
        + object.string("spec", "scaleTargetRef", "name")
    },
    "Targets": { object, _ in targets(object) },
    "MinPods": { object, _ in object.string("spec", "minReplicas", or: unset) },
    "MaxPods": { object, _ in ByteString(object.number("spec", "maxReplicas")) },
    "Replicas": { object, _ in ByteString(object.number("status", "currentReplicas")) },
  ]

  /// Prints the first two metrics as `current/target`, followed by the number of further metrics.
  private static func targets(_ object: Value) -> ByteString {
    var texts: [ByteString] = []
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

  private static func target(_ metric: Value, _ status: Value?) -> ByteString {
    let type = metric.string("type")
    guard ["External", "Pods", "Object", "Resource", "ContainerResource"].contains(type) else {
      return "<unknown type>"
    }
    // The source field is named after the metric type, with a lower-case initial.
    let member = (type.first.map { ByteString($0).lowercased() } ?? "") + type.dropFirst()
    let wanted = metric[path: member, "target"]
    let current = status?[path: member, "current"]
    let prefix = type.hasSuffix("Resource") ? metric.string(member, "name") + ": " : ""
    if type.hasSuffix("Resource"), wanted?["averageValue"] == nil {
      func percent(_ value: Value?, _ missing: ByteString) -> ByteString {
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
