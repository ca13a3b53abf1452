internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct HorizontalPodAutoscalerStrategy: SubresourceStrategy, RequestStrategy {
  typealias Object = HorizontalPodAutoscaler
  private typealias Older = HPAConversion.Older

  static let traits = KindTraits {
    $0.defaultsWholeObjects = true
    $0.generation = .countsChanges
  }

  static let typeRules: [TypeRule] = [
    .defaults(
      AutoscalingV1HorizontalPodAutoscalerSpec.self, also: HorizontalPodAutoscalerSpec.self,
      values: [\.minReplicas: 1]),
    .computedDefaults(Older.self) { hpa, _ in HPAConversion.defaultTarget(&hpa) },
    .computedDefaults(HorizontalPodAutoscalerSpec.self) { spec, _ in
      defaultMetricsAndBehavior(&spec)
    },
    .fields(
      AutoscalingV1CrossVersionObjectReference.self, also: CrossVersionObjectReference.self,
      ContainerResourceMetricSource.self, HPAScalingPolicy.self, HPAScalingRules.self,
      MetricIdentifier.self, MetricSpec.self, MetricTarget.self, ResourceMetricSource.self,
      replacesSchema: true),
    // Errors name the fields of v2, whatever the version of the request.
    .check(Older.self) { checker, hpa in
      checker.ifSet(\.spec, of: Object(HPAConversion.newer(hpa.raw))) { $0.checkHPA($1) }
    },
    .check(HorizontalPodAutoscalerSpec.self) { $0.checkHPA($1) },
  ]

  /// Makes a v1 status agree with the annotation that holds the current metrics, as a conversion to v2 and back does.
  func normalize(_ object: HorizontalPodAutoscaler) -> HorizontalPodAutoscaler {
    guard object.apiVersion == "autoscaling/v1" else { return object }
    let converted = Older(HPAConversion.older(HPAConversion.newer(object.raw)))
    return object.as(Older.self)
      .taking(\.metadata.annotations, \.status.currentCPUUtilizationPercentage, from: converted)
      .as(Object.self)
  }

  /// The request's manager owns the annotation that follows from a v1 status, although that status is discarded.
  func merge(_ subresource: ByteString, of proposed: Object, into old: Object, now: ByteString)
    -> Object?
  {
    subresource.isEmpty && proposed.apiVersion == "autoscaling/v1"
      ? proposed.taking(\.status, from: old) : nil
  }

  func validateEmptyLists(in request: HorizontalPodAutoscaler) -> [FieldError] {
    [\Object.spec.behavior?.scaleUp?.policies, \.spec.behavior?.scaleDown?.policies]
      .filter { request[$0] == .array([]) }
      .map { .required($0.fieldPath, "must specify at least one Policy") }
  }

  func prepareForCreate(_ object: inout HorizontalPodAutoscaler, now: ByteString) {
    HPAConversion.dropStatusAnnotations(&object)
  }

  /// In v1, annotations hold parts of the spec.
  func prepareForUpdate(_ object: inout Object, from old: Object, now: ByteString) {
    guard object.apiVersion == "autoscaling/v1",
      Object(HPAConversion.newer(object.raw)).spec != Object(HPAConversion.newer(old.raw)).spec
    else { return }
    incrementGeneration(of: &object, from: old)
  }

  func validateStatus(of object: HorizontalPodAutoscaler, _ checker: inout RuleChecker) {
    checker.checkCounters(\.status.currentReplicas, \.status.desiredReplicas, of: object)
  }

  private static func defaultMetricsAndBehavior(_ spec: inout HorizontalPodAutoscalerSpec) {
    if spec.metrics.isEmpty { spec.metrics = [HPAConversion.cpuMetric(target: 80)] }
    func policy(_ type: ByteString, _ value: Int64) -> Value {
      HPAScalingPolicy { ($0.type, $0.value, $0.periodSeconds) = (type, value, 15) }.raw
    }
    spec.behavior?.setDefaults([
      \.scaleUp?.stabilizationWindowSeconds: 0, \.scaleUp?.selectPolicy: "Max",
      \.scaleUp?.policies: .array([policy("Pods", 4), policy("Percent", 100)]),
      \.scaleDown?.selectPolicy: "Max", \.scaleDown?.policies: .array([policy("Percent", 100)]),
    ])
  }
}

extension HorizontalPodAutoscalerStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<HorizontalPodAutoscaler>] = [
    "Reference": { object, _ in
      object.spec.scaleTargetRef.kind + "/" + object.spec.scaleTargetRef.name
    },
    "Targets": { object, _ in Self.targets(object) },
    "MinPods": { object, _ in object.spec.text(\.minReplicas, or: Cells.unset) },
    "MaxPods": { object, _ in ByteString(object.spec.maxReplicas) },
    "Replicas": { object, _ in ByteString(object.status.currentReplicas) },
  ]

  /// Prints the first two metrics as `current/target`, followed by the number of further metrics.
  private static func targets(_ object: HorizontalPodAutoscaler) -> ByteString {
    let (metrics, current) = (object.spec.metrics, object.status.currentMetrics)
    var texts = metrics.enumerated().map { target($1, current.dropFirst($0).first) }
    if metrics.isEmpty, let wanted = object.as(Older.self).spec.targetCPUUtilizationPercentage {
      let now = object.as(Older.self).status.currentCPUUtilizationPercentage
      texts.append("cpu: \(now.map { "\($0)%" } ?? Cells.unknown)/\(wanted)%")
    }
    if texts.isEmpty { return Cells.none }
    let text = texts.prefix(2).joined(separator: ", ")
    return texts.count > 2 ? "\(text) + \(texts.count - 2) more..." : text
  }

  private static func target(_ metric: MetricSpec, _ status: MetricStatus?) -> ByteString {
    let type = metric.type
    guard let member = RuleChecker.metricSources.first(where: { $0.type == type })?.field else {
      return "<unknown type>"
    }
    let source = ResourceMetricSource(metric[member] ?? .null)
    let wanted = source.target.as(MetricValueStatus.self)
    let current = ResourceMetricStatus(status?.as(MetricSpec.self)[member] ?? .null).current
    let prefix = type.hasSuffix("Resource") ? source.name + ": " : ""
    if type.hasSuffix("Resource"), wanted.averageValue == nil {
      func percent(_ value: MetricValueStatus, _ missing: ByteString) -> ByteString {
        value.averageUtilization.map { "\($0)%" } ?? missing
      }
      return "\(prefix)\(percent(current, Cells.unknown))/\(percent(wanted, "<auto>"))"
    }
    let isAverage = wanted.averageValue != nil || type == "Pods"
    let field: PartialKeyPath<MetricValueStatus> = isAverage ? \.averageValue : \.value
    let suffix = isAverage && (type == "External" || type == "Object") ? " (avg)" : ""
    return "\(prefix)\(current.text(field, or: Cells.unknown))/\(wanted.text(field))\(suffix)"
  }
}
