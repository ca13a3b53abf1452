/// An index over the elements of a list with `x-kubernetes-list-type` `set` or `map`, whose order does not matter.
///
/// Source: "Merge strategy" in https://kubernetes.io/docs/reference/using-api/server-side-apply, and "Equality" and
/// "Concatenation" in https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions.
struct ElementSet {
  private let identity: ElementIdentity
  private(set) var elements: [ExpressionValue]
  private var positions: [[MapKey?]: Int] = [:]

  init(_ list: ListValue, _ frame: inout Frame) throws {
    identity = list.identity
    elements = try list.elements(&frame)
    try frame.traverse(elements.count)
    for (index, element) in elements.enumerated() { positions[try key(element, &frame)] = index }
  }

  /// Returns an element's key, and charges for hashing it.
  private func key(_ element: ExpressionValue, _ frame: inout Frame) throws -> [MapKey?] {
    let key = try key(element)
    try frame.work(20 * key.count)
    for case .string(let text)? in key { try frame.work(Frame.lookupCost(text)) }
    return key
  }

  private func key(_ element: ExpressionValue) throws -> [MapKey?] {
    guard case .keys(let names) = identity else {
      // Fractions, timestamps and bytes are not valid map keys. A set's elements have one type, so their string forms
      // identify them.
      return [MapKey(element) ?? (try? StringConversion.text(element)).map(MapKey.string)]
    }
    guard case .map(let map) = element else { throw EvaluationError.noOverload }
    var keys: [MapKey?] = []
    for name in names {
      keys.append(try map.value(named: FieldEscaping.escaped(name) ?? name).flatMap { MapKey($0) })
    }
    return keys
  }

  func isEqual(to other: ListValue, _ frame: inout Frame) throws -> Bool {
    for element in try other.elements(&frame) {
      try frame.traverse(1)
      guard let index = positions[try key(element, &frame)],
        try Comparison.areEqual(elements[index], element, &frame)
      else { return false }
    }
    return true
  }

  /// Merges in another list. An element that is already present is replaced at its existing position.
  mutating func merge(_ other: ListValue, _ frame: inout Frame) throws -> ListValue {
    for element in try other.elements(&frame) {
      try frame.traverse(1)
      let key = try key(element, &frame)
      if let index = positions[key] {
        elements[index] = element
      } else {
        positions[key] = elements.count
        elements.append(element)
      }
    }
    return ListValue(elements, identity: identity, hasSchema: true)
  }
}
