internal import KeelsonAPITypes
package import KeelsonDocuments
internal import KeelsonPrimitives

/// Converts a HorizontalPodAutoscaler between `autoscaling/v1` and `autoscaling/v2`.
///
/// v1 has fields only for CPU utilization, and keeps the other v2 fields as JSON in round-trip annotations.
/// Source: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/horizontal-pod-autoscaler-v1.
package enum HPAConversion {
  typealias Older = AutoscalingV1HorizontalPodAutoscaler
  typealias Newer = HorizontalPodAutoscaler

  private static let prefix = "autoscaling.alpha.kubernetes.io/"

  /// Decodes a round-trip annotation of a v1 object.
  private static func roundTripValue(_ name: ByteString, of hpa: Older) -> Value? {
    hpa.metadata.annotations[prefix + name].flatMap { try? Value(json: Array($0.utf8)) }
  }

  /// Defaults a v1 object without any metric to a CPU utilization target of 80%.
  static func defaultTarget(_ hpa: inout Older) {
    guard hpa.spec.isPresent, hpa.spec.targetCPUUtilizationPercentage == nil,
      (roundTripValue("metrics", of: hpa)?.elements ?? []).isEmpty
    else { return }
    hpa.spec.targetCPUUtilizationPercentage = 80
  }

  /// Removes the annotations from which the conversion would restore a status.
  static func dropStatusAnnotations(_ hpa: inout Newer) {
    for name in ["conditions", "current-metrics"] { hpa.metadata.annotations[prefix + name] = nil }
  }

  /// Converts from v1 to v2.
  package static func newer(_ hpa: Value) -> Value {
    guard hpa.object != nil else { return hpa }
    let old = Older(hpa)
    var new = old.changed {
      $0.setDefaults([\.spec: .emptyObject])
      $0.spec.targetCPUUtilizationPercentage = nil
      $0.status.currentCPUUtilizationPercentage = nil
    }.as(Newer.self)
    var metrics = (roundTripValue("metrics", of: old)?.elements ?? []).map {
      renamed($0, target, toNewer: true)
    }
    if let percentage = old.spec[\.targetCPUUtilizationPercentage] {
      metrics.append(cpuMetric(target: percentage).raw)
    }
    if !metrics.isEmpty { new.spec.metrics.values = metrics }
    if let behavior = roundTripValue("behavior", of: old) {
      new.spec[\.behavior] = HPAAnnotation.behavior(behavior)
    }
    if old.status.isPresent {
      if let metrics = roundTripValue("current-metrics", of: old)?.elements {
        new.status[\.currentMetrics] = .array(metrics.map { renamed($0, current, toNewer: true) })
      } else if let percentage = old.status.currentCPUUtilizationPercentage {
        let cpu = ResourceMetricStatus {
          ($0.name, $0.current.averageUtilization) = ("cpu", percentage)
        }
        new.status.currentMetrics = [MetricStatus { ($0.type, $0.resource) = ("Resource", cpu) }]
      }
      if let list = roundTripValue("conditions", of: old) { new.status[\.conditions] = list }
    }
    new.apiVersion = "autoscaling/v2"
    return annotated(new.raw, [:])
  }

  /// Converts from v2 to v1.
  package static func older(_ hpa: Value) -> Value {
    guard hpa.object != nil else { return hpa }
    let (spec, status) = (Newer(hpa).spec, Newer(hpa).status)
    var old = Newer(hpa).changed {
      $0.setDefaults([\.spec: .emptyObject])
      ($0[\.spec.metrics], $0[\.spec.behavior]) = (nil, nil)
      ($0[\.status.currentMetrics], $0[\.status.conditions]) = (nil, nil)
    }.as(Older.self)
    var roundTrip: [ByteString: Value] = [:]
    var others: [Value] = []
    for metric in spec.metrics {
      if isCPU(metric), let percentage = metric[\.resource?.target.averageUtilization] {
        old.spec.setDefaults([\.targetCPUUtilizationPercentage: percentage])
      } else {
        others.append(renamed(metric.raw, target, toNewer: false))
      }
    }
    if !others.isEmpty { roundTrip["metrics"] = .array(others) }
    roundTrip["behavior"] = spec[\.behavior]
    for metric in status.currentMetrics where isCPU(metric.as(MetricSpec.self)) {
      guard let percentage = metric[\.resource?.current.averageUtilization] else { continue }
      old.status[\.currentCPUUtilizationPercentage] = percentage
    }
    let metrics = status.currentMetrics.map { renamed($0.raw, current, toNewer: false) }
    if !metrics.isEmpty { roundTrip["current-metrics"] = .array(metrics) }
    if !status.conditions.isEmpty { roundTrip["conditions"] = status.conditions.raw }
    old.apiVersion = "autoscaling/v1"
    return annotated(old.raw, roundTrip)
  }

  /// Replaces the object's round-trip annotations.
  private static func annotated(_ object: Value, _ roundTrip: [ByteString: Value]) -> Value {
    guard object.metadata.isPresent else { return object }
    var object = object
    for name in ["behavior", "conditions", "current-metrics", "metrics"] {
      object.metadata.annotations[prefix + name] = roundTrip[name].map {
        name == "behavior" ? HPAAnnotation.text(behavior: $0) : HPAAnnotation.text($0)
      }
    }
    return object
  }

  static func cpuMetric(target percentage: Value) -> MetricSpec {
    var cpu = ResourceMetricSource { ($0.name, $0.target.type) = ("cpu", "Utilization") }
    cpu.target[\.averageUtilization] = percentage
    return MetricSpec { ($0.type, $0.resource) = ("Resource", cpu) }
  }

  private static func isCPU(_ metric: MetricSpec) -> Bool {
    metric.type == "Resource" && metric.resource?.name == "cpu"
  }

  // MARK: Metrics in annotations, whose v1 types are not in the schema

  private static let target = (\ResourceMetricSource.target).fieldPath
  private static let current = (\ResourceMetricStatus.current).fieldPath

  /// Converts a metric to the field names of the other version.
  /// - Parameter key: `target` in a spec, `current` in a status.
  private static func renamed(_ metric: Value, _ key: ByteString, toNewer: Bool) -> Value {
    let type = MetricSpec(metric).type
    let member = type.prefix(1).lowercased() + type.dropFirst()
    guard !type.isEmpty, let source = metric[member] else { return metric }
    var result = Value.emptyObject
    for (older, newer) in names(type, key) {
      guard let value = toNewer ? source[older] : source.value(at: newer) else { continue }
      result = result.with(path: toNewer ? newer[...] : [older], value)
      guard toNewer, newer[0] == target else { continue }
      let isShare = newer[1] == (\MetricTarget.averageUtilization).fieldPath
      let title = isShare ? "Utilization" : newer[1].prefix(1).uppercased() + newer[1].dropFirst()
      result = ResourceMetricSource(result).changed { $0.target.type = title }.raw
    }
    if !toNewer, let field = requiredQuantity(type, key), result[field] == nil {
      result = result.with(field, "0")
    }
    return MetricSpec { $0.type = type }.raw.with(member, result)
  }

  /// Returns the Quantity that a v1 metric always has, even if it is zero.
  private static func requiredQuantity(_ type: ByteString, _ key: ByteString) -> ByteString? {
    switch (type, key) {
    case ("Object", _), ("External", current): key + "Value"
    case ("Pods", _), (_, current): key + "AverageValue"
    default: nil
    }
  }

  /// Returns the v1 name and the v2 path of each field of a metric.
  private static func names(_ type: ByteString, _ key: ByteString) -> [(ByteString, [ByteString])] {
    let name = ("metricName", (\ObjectMetricSource.metric.name).fieldNames)
    let selector = (\ObjectMetricSource.metric.selector).fieldNames
    let value = (key + "Value", [key, (\MetricTarget.value).fieldPath])
    let average = (key + "AverageValue", [key, (\MetricTarget.averageValue).fieldPath])
    switch type {
    case "Resource", "ContainerResource":
      let share = (key + "AverageUtilization", [key, (\MetricTarget.averageUtilization).fieldPath])
      return ContainerResourceMetricSource.paths(\.name, \.container).map { ($0, [$0]) } + [
        share, average,
      ]
    case "Pods": return [name, ("selector", selector), average]
    case "Object":
      let object = (\ObjectMetricSource.describedObject).fieldNames
      return [name, ("target", object), ("selector", selector), value, ("averageValue", average.1)]
    default: return [name, ("metricSelector", selector), value, average]
    }
  }
}
