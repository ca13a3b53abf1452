internal import APIMachinery
internal import Documents
internal import Primitives

extension RuleChecker {
  /// Validates a spec in the form of `autoscaling/v2`.
  mutating func checkHPA(_ spec: Value) {
    let low = spec["minReplicas"]?.integerValue ?? 1
    let high = spec.number("maxReplicas")
    if low < 1 { invalid("minReplicas", .integer(low), "must be greater than or equal to 1") }
    if low == 0,
      !spec.list("metrics").contains(where: { $0["type"] == "Object" || $0["type"] == "External" })
    {
      forbidden(
        "metrics",
        "must specify at least one Object or External metric to support scaling to zero replicas")
    }
    if high == 0 { required("maxReplicas", "must be set and greater than 0") }
    if high < 0 { invalid("maxReplicas", .integer(high), "must be greater than or equal to 1") }
    if high < low {
      invalid("maxReplicas", .integer(high), "must be greater than or equal to `minReplicas`")
    }
    // The selectors of metrics are not validated.
    skippedFields.append("metrics")
    ifSet("scaleTargetRef", of: spec) {
      $0.checkScaledObject($1, needsGroup: $1["kind"] != "ReplicationController")
    }
    each("metrics", of: spec) { $0.checkMetric($2) }
    ifSet("behavior", of: spec) { checker, behavior in
      for direction in ["scaleUp", "scaleDown"] {
        checker.ifSet(direction, of: behavior) { $0.checkScalingRules($1) }
      }
    }
  }

  private mutating func checkScaledObject(_ reference: Value, needsGroup: Bool) {
    for field in ["kind", "name"] { requireName(field, of: reference, .pathSegment) }
    let version = reference.string("apiVersion")
    let parts = version.parts(separatedBy: "/")
    if parts.count > 2 {
      invalid("apiVersion", version, ["unexpected GroupVersion string: \(version)"])
    } else if needsGroup, parts.count == 1 || parts[0].isEmpty {
      invalid("apiVersion", version, ["apiVersion must specify API group"])
    }
  }

  // MARK: Metrics

  /// The field that holds the source of each metric type. Only the first source that is set is validated.
  private static let metricSources: [(type: ByteString, field: ByteString)] = [
    ("Object", "object"), ("External", "external"), ("Pods", "pods"), ("Resource", "resource"),
    ("ContainerResource", "containerResource"),
  ]

  private mutating func checkMetric(_ metric: Value) {
    let type = metric.string("type")
    if type.isEmpty { required("type", "must specify a metric source type") }
    check(.string(type), .alwaysOneOf(Self.metricSources.map(\.type).sorted()), at: "type")
    let present = Self.metricSources.filter { metric[$0.field] != nil }
    if let first = present.first?.field {
      ifSet(first, of: metric) { $0.checkMetricSource($1, named: first) }
    }
    for source in Self.metricSources where source.type == type && metric[source.field] == nil {
      required(source.field, "must populate information for the given metric source")
    }
    for source in present where present.count > 1 && source.type != type {
      forbidden(source.field, "must populate the given metric source only")
    }
  }

  private mutating func checkMetricSource(_ source: Value, named field: ByteString) {
    switch field {
    case "resource", "containerResource":
      if Value.isMissing(source["name"]) { required("name", "must specify a resource name") }
    default:
      inside(.field("metric")) {
        $0.requireName(
          "name", of: source["metric"] ?? .emptyObject, .pathSegment, "must specify a metric name")
      }
    }
    if field == "containerResource" {
      let name = source.string("name")
      if !name.isEmpty { checkResourceName(name, .container, at: "name") }
      requireName("container", of: source, .label, "must specify a container")
    }
    ifSet("describedObject", of: source) { $0.checkScaledObject($1, needsGroup: false) }
    inside(.field("target")) { $0.checkMetricTarget(source["target"] ?? .emptyObject, of: field) }
  }

  private mutating func checkMetricTarget(_ target: Value, of source: ByteString) {
    let type = target.string("type")
    if type.isEmpty { required("type", "must specify a metric target type") }
    if !["Utilization", "Value", "AverageValue"].contains(type) {
      invalid("type", type, ["must be either Utilization, Value, or AverageValue"])
    }
    for field in ["value", "averageValue"] {
      if let quantity = Quantity(target.string(field)), quantity.billionths <= 0 {
        invalid(field, target[field], "must be positive")
      }
    }
    if let share = target["averageUtilization"]?.integerValue, share < 1 {
      invalid("averageUtilization", .integer(share), "must be greater than 0")
    }
    let hasAverage = target["averageValue"] != nil
    switch (source, hasAverage, target["value"] != nil, target["averageUtilization"] != nil) {
    case ("pods", false, _, _):
      required("averageValue", "must specify a positive target averageValue")
    case ("object", false, false, _):
      required("averageValue", "must set either a target value or averageValue")
    case ("external", false, false, _):
      required("averageValue", "must set either a target value for metric or a per-pod target")
    case ("external", true, true, _):
      forbidden("value", "may not set both a target value for metric and a per-pod target")
    case ("resource", false, _, false), ("containerResource", false, _, false):
      required("averageUtilization", "must set either a target raw value or a target utilization")
    case ("resource", true, _, true), ("containerResource", true, _, true):
      forbidden("averageValue", "may not set both a target raw value and a target utilization")
    default: break
    }
  }

  // MARK: Behavior

  private mutating func checkScalingRules(_ rules: Value) {
    let window = "stabilizationWindowSeconds"
    let seconds = rules.number(window)
    if seconds < 0 { invalid(window, .integer(seconds), "must be greater than or equal to zero") }
    if seconds > 3600 { invalid(window, .integer(seconds), "must be less than or equal to 3600") }
    allowChoice("selectPolicy", of: rules, ["Disabled", "Max", "Min"])
    if rules.list("policies").isEmpty { required("policies", "must specify at least one Policy") }
    each("policies", of: rules) { checker, _, policy in
      checker.checkMembers(
        of: policy,
        [
          "type": .alwaysOneOf(["Percent", "Pods"]), "value": .positive, "periodSeconds": .positive,
        ])
      if policy.number("periodSeconds") > 1800 {
        checker.invalid(
          "periodSeconds", policy["periodSeconds"], "must be less than or equal to 1800")
      }
    }
    if let tolerance = Quantity(rules.string("tolerance")), tolerance.billionths < 0 {
      invalid("tolerance", rules["tolerance"], "must be greater than or equal to 0")
    }
  }
}
