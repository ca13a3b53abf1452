internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The JSON in the round-trip annotations of a v1 HorizontalPodAutoscaler, byte for byte as kube-apiserver writes it.
enum HPAAnnotation {
  /// The fields of metrics and conditions, in an order that agrees with that of each Go struct.
  private static let order = [
    "type", "status", "lastTransitionTime", "reason", "message", "observedGeneration", "object",
    "pods", "resource",
    "containerResource", "external", "target", "kind", "name", "apiVersion", "metricName",
    "metricSelector", "targetValue", "currentValue", "targetAverageUtilization",
    "currentAverageUtilization", "targetAverageValue", "currentAverageValue", "selector",
    "averageValue", "container", "matchLabels", "matchExpressions", "key", "operator", "values",
  ]

  /// The fields of `behavior` at each depth. They have their Go names, and are null if unset.
  private static let behaviorFields = [
    ["ScaleUp", "ScaleDown"],
    ["StabilizationWindowSeconds", "SelectPolicy", "Policies", "Tolerance"],
    ["Type", "Value", "PeriodSeconds"],
  ]

  /// Encodes a list of metrics or conditions.
  static func text(_ value: Value) -> ByteString {
    switch value {
    case .array(let elements): "[\(elements.map(text).joined(separator: ","))]"
    case .object:
      braced(
        order.compactMap { name in
          value[name].map { (name, name == "matchLabels" ? plain($0) : text($0)) }
        })
    default: plain(value)
    }
  }

  static func text(behavior value: Value, depth: Int = 0) -> ByteString {
    switch value {
    case .array(let elements):
      "[\(elements.map { text(behavior: $0, depth: depth) }.joined(separator: ","))]"
    case .object where depth < behaviorFields.count:
      braced(
        behaviorFields[depth].map {
          ($0, text(behavior: value[jsonName($0)] ?? .null, depth: depth + 1))
        })
    default: plain(value)
    }
  }

  /// Converts a decoded `behavior` annotation, which may have Go names or JSON names, to the field of v2.
  static func behavior(_ value: Value, depth: Int = 0) -> Value {
    if let elements = value.elements { return .array(elements.map { behavior($0, depth: depth) }) }
    guard value.object != nil, depth < behaviorFields.count else { return value }
    var result = Value.Object()
    for name in behaviorFields[depth] {
      guard let member = value[name] ?? value[jsonName(name)], !member.isNull else { continue }
      result[jsonName(name)] = behavior(member, depth: depth + 1)
    }
    return .object(result)
  }

  private static func jsonName(_ name: ByteString) -> ByteString {
    name.prefix(1).lowercased() + name.dropFirst()
  }

  private static func plain(_ value: Value) -> ByteString {
    ByteString(decoding: value.goJSON)
  }

  private static func braced(_ members: [(name: ByteString, text: ByteString)]) -> ByteString {
    "{\(members.map { "\"\($0.name)\":\($0.text)" }.joined(separator: ","))}"
  }
}
