internal import Documents
internal import Primitives

/// Converts a HorizontalPodAutoscaler between `autoscaling/v1` and `autoscaling/v2`.
///
/// v1 has fields only for CPU utilization, and keeps the other v2 fields as JSON in round-trip annotations.
/// Source: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/horizontal-pod-autoscaler-v1.
enum HPAConversion {
  private static let prefix = "autoscaling.alpha.kubernetes.io/"

  /// Decodes a round-trip annotation of a v1 object.
  private static func roundTripValue(_ name: ByteString, of hpa: Value.Object) -> Value? {
    hpa["metadata"]?["annotations"]?[prefix + name]?.string
      .flatMap { try? Value(json: Array($0.utf8)) }
  }

  /// Defaults a v1 object without any metric to a CPU utilization target of 80%.
  static func defaultTarget(_ hpa: inout Value.Object) {
    guard case .object(var spec)? = hpa["spec"], spec["targetCPUUtilizationPercentage"] == nil,
      (roundTripValue("metrics", of: hpa)?.elements ?? []).isEmpty
    else { return }
    spec["targetCPUUtilizationPercentage"] = 80
    hpa["spec"] = .object(spec)
  }

  /// Removes the annotations from which the conversion would restore a status.
  static func dropStatusAnnotations(_ hpa: inout Value.Object) {
    guard var annotations = hpa["metadata"]?["annotations"]?.object else { return }
    for name in ["conditions", "current-metrics"] { annotations[prefix + name] = nil }
    hpa["metadata"] = hpa["metadata"]?.with(
      "annotations", annotations.isEmpty ? nil : .object(annotations))
  }

  /// Converts from v1 to v2.
  static func newer(_ hpa: Value) -> Value {
    guard case .object(var object) = hpa else { return hpa }
    let roundTrip = object
    func roundTripValue(_ name: ByteString) -> Value? { self.roundTripValue(name, of: roundTrip) }
    var spec = object["spec"]?.object ?? Value.Object()
    var metrics = (roundTripValue("metrics")?.elements ?? []).map {
      renamed($0, "target", toNewer: true)
    }
    if let percentage = spec["targetCPUUtilizationPercentage"] {
      metrics.append(
        cpuMetric("target", ["type": "Utilization", "averageUtilization": percentage]))
    }
    spec["targetCPUUtilizationPercentage"] = nil
    if !metrics.isEmpty { spec["metrics"] = .array(metrics) }
    if let behavior = roundTripValue("behavior") {
      spec["behavior"] = HPAAnnotation.behavior(behavior)
    }
    object["spec"] = .object(spec)
    if case .object(var status)? = object["status"] {
      if let current = roundTripValue("current-metrics")?.elements {
        status["currentMetrics"] = .array(current.map { renamed($0, "current", toNewer: true) })
      } else if let percentage = status["currentCPUUtilizationPercentage"] {
        status["currentMetrics"] = .array([
          cpuMetric("current", ["averageUtilization": percentage])
        ])
      }
      status["currentCPUUtilizationPercentage"] = nil
      if let conditions = roundTripValue("conditions") { status["conditions"] = conditions }
      object["status"] = .object(status)
    }
    object["apiVersion"] = "autoscaling/v2"
    return annotated(object, [:])
  }

  /// Converts from v2 to v1.
  static func older(_ hpa: Value) -> Value {
    guard case .object(var object) = hpa else { return hpa }
    var roundTrip: [ByteString: Value] = [:]
    var spec = object["spec"]?.object ?? Value.Object()
    var others: [Value] = []
    for metric in spec["metrics"]?.elements ?? [] {
      if let percentage = percentage(metric, "target") {
        spec["targetCPUUtilizationPercentage"] =
          spec["targetCPUUtilizationPercentage"] ?? percentage
      } else {
        others.append(renamed(metric, "target", toNewer: false))
      }
    }
    if !others.isEmpty { roundTrip["metrics"] = .array(others) }
    roundTrip["behavior"] = spec["behavior"]
    spec["metrics"] = nil
    spec["behavior"] = nil
    object["spec"] = .object(spec)
    if case .object(var status)? = object["status"] {
      let current = status["currentMetrics"]?.elements ?? []
      if let percentage = current.compactMap({ percentage($0, "current") }).last {
        status["currentCPUUtilizationPercentage"] = percentage
      }
      if !current.isEmpty {
        roundTrip["current-metrics"] = .array(
          current.map { renamed($0, "current", toNewer: false) })
      }
      if status["conditions"]?.elements?.isEmpty == false {
        roundTrip["conditions"] = status["conditions"]
      }
      status["currentMetrics"] = nil
      status["conditions"] = nil
      object["status"] = .object(status)
    }
    object["apiVersion"] = "autoscaling/v1"
    return annotated(object, roundTrip)
  }

  /// Replaces the object's round-trip annotations.
  private static func annotated(_ object: Value.Object, _ roundTrip: [ByteString: Value]) -> Value {
    guard case .object(var metadata)? = object["metadata"] else { return .object(object) }
    var object = object
    let kept = (metadata["annotations"]?.object?.members ?? []).filter { member in
      !["behavior", "conditions", "current-metrics", "metrics"].contains {
        prefix + $0 == member.name
      }
    }
    var annotations = Value.Object(unordered: kept) ?? Value.Object()
    for (name, value) in roundTrip {
      annotations[prefix + name] = .string(
        name == "behavior" ? HPAAnnotation.text(behavior: value) : HPAAnnotation.text(value))
    }
    metadata["annotations"] = annotations.isEmpty ? nil : .object(annotations)
    object["metadata"] = .object(metadata)
    return .object(object)
  }

  private static func cpuMetric(_ key: ByteString, _ quantity: Value.Object) -> Value {
    .object([
      "type": "Resource", "resource": .object(["name": "cpu", key: .object(quantity)]),
    ])
  }

  /// Returns the utilization percentage of a CPU metric; nil for other metrics.
  private static func percentage(_ metric: Value, _ key: ByteString) -> Value? {
    guard metric["type"] == "Resource", metric["resource"]?["name"] == "cpu" else { return nil }
    return metric["resource"]?[key]?["averageUtilization"]
  }

  /// Converts a metric to the field names of the other version.
  /// - Parameter key: `target` in a spec, `current` in a status.
  private static func renamed(_ metric: Value, _ key: ByteString, toNewer: Bool) -> Value {
    guard let type = metric["type"]?.string, let first = type.first,
      let source = metric[ByteString(first).lowercased() + type.dropFirst()]
    else { return metric }
    var result = Value.Object()
    for (older, newer) in names(type, key) {
      if toNewer {
        guard let value = source[older] else { continue }
        guard newer.count == 2 else {
          result[newer[0]] = value
          continue
        }
        var inner = result[newer[0]]?.object ?? Value.Object()
        inner[newer[1]] = value
        if newer[0] == "target" {
          inner["type"] = .string(newer[1].prefix(1).uppercased() + newer[1].dropFirst())
          if newer[1] == "averageUtilization" { inner["type"] = "Utilization" }
        }
        result[newer[0]] = .object(inner)
      } else {
        result[older] = newer.count == 2 ? source[newer[0]]?[newer[1]] : source[newer[0]]
      }
    }
    if !toNewer, let field = requiredQuantity(type, key), result[field] == nil {
      result[field] = "0"
    }
    return .object([
      "type": .string(type), ByteString(first).lowercased() + type.dropFirst(): .object(result),
    ])
  }

  /// Returns the Quantity that a v1 metric always has, even if it is zero.
  private static func requiredQuantity(_ type: ByteString, _ key: ByteString) -> ByteString? {
    switch (type, key) {
    case ("Object", _), ("External", "current"): key + "Value"
    case ("Pods", _), (_, "current"): key + "AverageValue"
    default: nil
    }
  }

  /// Returns the v1 name and the v2 path of each field of a metric.
  private static func names(_ type: ByteString, _ key: ByteString) -> [(ByteString, [ByteString])] {
    let metric = [("metricName", ["metric", "name"])]
    switch type {
    case "Resource", "ContainerResource":
      return [
        ("name", ["name"]), ("container", ["container"]),
        (key + "AverageUtilization", [key, "averageUtilization"]),
        (key + "AverageValue", [key, "averageValue"]),
      ]
    case "Pods":
      return metric + [
        ("selector", ["metric", "selector"]), (key + "AverageValue", [key, "averageValue"]),
      ]
    case "Object":
      return metric + [
        ("target", ["describedObject"]), ("selector", ["metric", "selector"]),
        (key + "Value", [key, "value"]), ("averageValue", [key, "averageValue"]),
      ]
    default:
      return metric + [
        ("metricSelector", ["metric", "selector"]), (key + "Value", [key, "value"]),
        (key + "AverageValue", [key, "averageValue"]),
      ]
    }
  }
}
