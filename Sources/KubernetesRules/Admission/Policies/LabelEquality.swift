internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A label that every object which a selector matches has, with one of some values.
struct LabelEquality: Sendable {
  let key: ByteString
  let values: [ByteString]

  /// Returns those of a `LabelSelector` object, which may have other requirements too.
  static func all(in selector: Value?) -> [LabelEquality] {
    guard let selector = selector.map(MetaV1LabelSelector.init(raw:)) else { return [] }
    var found = selector.matchLabels.map { LabelEquality(key: $0.key, values: [$0.value]) }
    for requirement in selector.matchExpressions where requirement.operator == "In" {
      found.append(LabelEquality(key: requirement.key, values: Array(requirement.values)))
    }
    return found
  }
}
