internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension RuleChecker {
  /// Validates a spec in the form of `autoscaling/v2`.
  mutating func checkHPA(_ spec: HorizontalPodAutoscalerSpec) {
    typealias Spec = HorizontalPodAutoscalerSpec
    let (low, high) = (spec.minReplicas ?? 1, spec.maxReplicas)
    if low < 0 { invalid(\.minReplicas, of: spec, "must be greater than or equal to 0") }
    if low == 0,
      !spec.metrics.contains(where: { $0.type == "Object" || $0.type == "External" })
    {
      forbidden(
        \Spec.metrics,
        "must specify at least one Object or External metric to support scaling to zero replicas")
    }
    if high == 0 { required(\Spec.maxReplicas, "must be set and greater than 0") }
    if high < 0 { invalid(\Spec.maxReplicas, .integer(high), "must be greater than or equal to 1") }
    if high < low {
      invalid(\Spec.maxReplicas, .integer(high), "must be greater than or equal to `minReplicas`")
    }
    // The selectors of metrics are not validated.
    skip(\Spec.metrics)
    ifSet(\.scaleTargetRef, of: spec) {
      $0.checkScaledObject($1, needsGroup: $1.kind != "ReplicationController")
    }
    each(\.metrics, of: spec) { $0.checkMetric($2) }
    ifSet(\.behavior?.scaleUp, of: spec) { $0.checkScalingRules($1) }
    ifSet(\.behavior?.scaleDown, of: spec) { $0.checkScalingRules($1) }
  }

  private mutating func checkScaledObject(
    _ reference: CrossVersionObjectReference, needsGroup: Bool
  ) {
    requireName(\.kind, of: reference, .pathSegment)
    requireName(\.name, of: reference, .pathSegment)
    let (field, version) = (
      \CrossVersionObjectReference.apiVersion, reference.text(\.apiVersion)
    )
    let parts = version.parts(separatedBy: "/")
    if parts.count > 2 {
      invalid(field, version, ["unexpected GroupVersion string: \(version)"])
    } else if needsGroup, parts.count == 1 || parts[0].isEmpty {
      invalid(field, version, ["apiVersion must specify API group"])
    }
  }

  // MARK: Metrics

  /// The field that holds the source of each metric type. Only the first source that is set is validated.
  static let metricSources: [(type: ByteString, field: MetricSpec.Field)] = [
    ("Object", \.object), ("External", \.external), ("Pods", \.pods), ("Resource", \.resource),
    ("ContainerResource", \.containerResource),
  ]

  private mutating func checkMetric(_ metric: MetricSpec) {
    let type = metric.type
    if type.isEmpty { required(\MetricSpec.type, "must specify a metric source type") }
    check(type.raw, .alwaysOneOf(Self.metricSources.map(\.type).sorted()), at: \MetricSpec.type)
    let present = Self.metricSources.filter { metric[$0.field] != nil }
    if let first = present.first, let source = metric[first.field] {
      inside(first.field) { $0.checkMetricSource(ObjectMetricSource(source), of: first.type) }
    }
    for source in Self.metricSources where source.type == type && metric[source.field] == nil {
      required(source.field, "must populate information for the given metric source")
    }
    for source in present where present.count > 1 && source.type != type {
      forbidden(source.field, "must populate the given metric source only")
    }
  }

  private mutating func checkMetricSource(_ source: ObjectMetricSource, of type: ByteString) {
    let resource = source.as(ContainerResourceMetricSource.self)
    let (field, name) = (\ResourceMetricSource.name, resource.text(\.name))
    if !type.hasSuffix("Resource") {
      requireName(\.metric.name, of: source, .pathSegment, "must specify a metric name")
    } else if name.isEmpty {
      required(field, "must specify a resource name")
    }
    if type == "ContainerResource" {
      if !name.isEmpty { checkResourceName(name, .container, at: field.fieldPath) }
      requireName(\.container, of: resource, .label, "must specify a container")
    }
    ifSet(\.describedObject, of: source) { $0.checkScaledObject($1, needsGroup: false) }
    inside(\ObjectMetricSource.target) { $0.checkMetricTarget(source.target, of: type) }
  }

  private mutating func checkMetricTarget(_ target: MetricTarget, of source: ByteString) {
    let type = target.type
    if type.isEmpty { required(\MetricTarget.type, "must specify a metric target type") }
    if !["Utilization", "Value", "AverageValue"].contains(type) {
      invalid(\MetricTarget.type, type, ["must be either Utilization, Value, or AverageValue"])
    }
    for field in [\MetricTarget.value, \.averageValue] {
      if let quantity = Quantity(target.text(field)), quantity.billionths <= 0 {
        invalid(field, target[field], "must be positive")
      }
    }
    check(\.averageUtilization, of: target, min: 1, "must be greater than 0")
    let hasAverage = target[\.averageValue] != nil
    switch (source, hasAverage, target[\.value] != nil, target[\.averageUtilization] != nil) {
    case ("Pods", false, _, _):
      required(\MetricTarget.averageValue, "must specify a positive target averageValue")
    case ("Object", false, false, _):
      required(\MetricTarget.averageValue, "must set either a target value or averageValue")
    case ("External", false, false, _):
      required(
        \MetricTarget.averageValue, "must set either a target value for metric or a per-pod target")
    case ("External", true, true, _):
      forbidden(
        \MetricTarget.value, "may not set both a target value for metric and a per-pod target")
    case ("Resource", false, _, false), ("ContainerResource", false, _, false):
      required(
        \MetricTarget.averageUtilization,
        "must set either a target raw value or a target utilization")
    case ("Resource", true, _, true), ("ContainerResource", true, _, true):
      forbidden(
        \MetricTarget.averageValue, "may not set both a target raw value and a target utilization")
    default: break
    }
  }

  // MARK: Behavior

  private mutating func checkScalingRules(_ rules: HPAScalingRules) {
    let window = \HPAScalingRules.stabilizationWindowSeconds
    check(window, of: rules, min: 0, "must be greater than or equal to zero")
    check(window, of: rules, max: 3600, "must be less than or equal to 3600")
    allowChoice(\.selectPolicy, of: rules, ["Disabled", "Max", "Min"])
    if rules.policies.isEmpty {
      required(\HPAScalingRules.policies, "must specify at least one Policy")
    }
    each(\.policies, of: rules) { checker, _, policy in
      checker.check(\.type, of: policy, .alwaysOneOf(["Percent", "Pods"]))
      checker.checkMembers(of: policy, [\.value: .positive, \.periodSeconds: .positive])
      checker.check(\.periodSeconds, of: policy, max: 1800, "must be less than or equal to 1800")
    }
    if let tolerance = Quantity(rules.text(\.tolerance)), tolerance.billionths < 0 {
      invalid(\.tolerance, of: rules, "must be greater than or equal to 0")
    }
  }
}
