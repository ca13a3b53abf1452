internal import KeelsonDocuments
internal import KeelsonPrimitives

// Source: "Validation ratcheting" in
// https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions.
extension StructuralSchema {
  /// Returns whether an update leaves a value unchanged. The order of a list of type `map` does not count. As in
  /// kube-apiserver, an object with a member that has no schema always counts as changed.
  func isUnchanged(_ value: Value, from old: Value) -> Bool {
    guard WorkBudget.spend(steps: 10) else { return false }
    switch (value, old) {
    case (.object(let object), .object(let former)):
      return object.count == former.count
        && object.members.allSatisfy { member in
          guard let schema = child(member)?.schema, schema !== Self.unspecified,
            let old = former[member.name]
          else { return false }
          return schema.isUnchanged(member.value, from: old)
        }
    case (.array(let elements), .array(let former)):
      guard let items, let counterparts = counterparts(of: elements, in: old) else {
        return value == old
      }
      return elements.count == former.count
        && zip(elements, counterparts).allSatisfy { element, old in
          old.map { items.isUnchanged(element, from: $0) } ?? false
        }
    default: return value == old
    }
  }

  /// Returns the old element with the same keys for each element; nil unless this is a list of type `map`.
  func counterparts(of elements: [Value], in old: Value?) -> [Value?]? {
    guard case .map(let names) = listType, let former = old?.elements,
      WorkBudget.spend(steps: 10 * names.count * (elements.count + former.count))
    else { return nil }
    func key(_ element: Value) -> Bytes? {
      let parts = names.compactMap { element[$0] }
        .filter { !$0.isNull && $0.object == nil && $0.elements == nil }
      return parts.count == names.count ? Value.array(parts).json : nil
    }
    let byKey = Dictionary(former.compactMap { old in key(old).map { ($0, old) } }) { first, _ in
      first
    }
    return elements.map { key($0).flatMap { byKey[$0] } }
  }
}
