internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Merges one list of a strategic merge patch into the stored list.
struct StrategicListMerge {
  /// The merge key; nil for lists of scalars.
  let key: ByteString?
  /// Whether elements are merged. Otherwise the patch's list replaces the stored list.
  let merges: Bool
  let type: FieldType

  /// Returns the patch's elements in their order, interleaved with the remaining stored elements. Cost: O(n log n).
  /// - Parameter order: the `$setElementOrder` list; nil for the order of the patch.
  func merged(
    _ patch: [Value], into stored: [Value], order: [Value]?
  ) throws(APIError) -> [Value] {
    if patch.isEmpty, stored.isEmpty { return [] }
    if !merges, order == nil { return patch }
    // A patch can name the same element many times, and so merge its lists again and again.
    try WorkBudget.require(steps: 200 * (stored.count + patch.count))
    let isOfMaps = try Self.isOfMaps(stored, patch)
    guard isOfMaps else {
      if let order { try check(patch, order, nil) }
      let known = Set(stored + patch)
      return ListMerge(keys: [], type: type).merged(
        original: [], modified: Self.unique((order ?? patch).filter(known.contains)),
        current: Self.unique(stored)
      ) { _, own, _ in own }
    }
    guard let key else {
      throw .unknown("cannot merge lists without merge key for struct")
    }
    let (elements, rest) = try withoutDirectives(patch, stored, key)
    if let order { try check(elements, order, key) }
    var merged = rest
    var positions = try Self.firstPositions(in: rest, key)
    let storedPositions = positions
    for element in elements {
      let identity = try Self.identity(of: element, key)
      // As in kube-apiserver, all elements with the same key are merged into the first one.
      if let position = positions[identity], case .object(let own) = element,
        case .object(let stored) = merged[position], case .list(let type) = type
      {
        merged[position] = .object(try StrategicMergePatch.merged(own, into: stored, type))
      } else if let new = StrategicMergePatch.withoutDirectives(element.withoutNullMembers) {
        positions[identity] = merged.count
        merged.append(new)
      }
    }
    // Most patches keep the order.
    if positions.count == merged.count,
      merged.elementsEqual(order ?? elements, by: { $0[key] == $1[key] })
    {
      return merged
    }
    return Self.arranged(
      merged, key, by: try Self.firstPositions(in: order ?? elements, key), storedPositions)
  }

  /// Returns whether the elements are maps. Throws unless all elements have the same type.
  private static func isOfMaps(_ stored: [Value], _ patch: [Value]) throws(APIError) -> Bool {
    if stored.allSatisfy({ $0.object != nil }), patch.allSatisfy({ $0.object != nil }) {
      return true
    }
    let types = Set((stored + patch).lazy.map(GoText.type))
    if types.contains("[]interface {}") { throw .patchFailed }
    guard types.count == 1 else {
      throw .unknown(
        "list element types are not identical: \(GoText.text(.array([.array(stored), .array(patch)])))"
      )
    }
    return types.contains("map[string]interface {}")
  }

  private static func unique(_ elements: [Value]) -> [Value] {
    var seen: Set<Value> = []
    return elements.filter { seen.insert($0).inserted }
  }

  /// Executes the `$patch` directives, and returns the patch's other elements and the remaining stored elements.
  private func withoutDirectives(
    _ patch: [Value], _ stored: [Value], _ key: ByteString
  ) throws(APIError) -> (patch: [Value], stored: [Value]) {
    var elements: [Value] = []
    var deleted: Set<Value> = []
    var isReplaced = false
    for element in patch {
      guard let directive = element[StrategicMergePatch.directive] else {
        elements.append(element)
        continue
      }
      switch directive {
      case "delete": deleted.insert(try Self.identity(of: element, key))
      case "replace": isReplaced = true
      case "merge": throw .unknown("merging lists cannot yet be specified in the patch")
      default:
        throw StrategicMergePatch.unknown(directive, in: element.object ?? Value.Object())
      }
    }
    if isReplaced {
      return (
        [], elements.compactMap(StrategicMergePatch.withoutDirectives)
      )
    }
    if deleted.isEmpty { return (elements, stored) }
    return (elements, stored.filter { element in element[key].map(deleted.contains) != true })
  }

  /// Returns the value of an element's merge key, or the element itself in a list of scalars.
  private static func identity(of element: Value, _ key: ByteString?) throws(APIError) -> Value {
    guard let key else { return element }
    guard let value = element[key] else {
      throw .unknown("map: \(GoText.text(element)) does not contain declared merge key: \(key)")
    }
    return value
  }

  /// Checks that the patch's elements appear in the order of `$setElementOrder`.
  private func check(_ elements: [Value], _ order: [Value], _ key: ByteString?) throws(APIError) {
    guard !elements.isEmpty, !order.isEmpty else { return }
    var rest = elements[...]
    for entry in order {
      guard let element = rest.first else { return }
      if try Self.identity(of: element, key) == Self.identity(of: entry, key) {
        rest.removeFirst()
      }
    }
    if rest.isEmpty { return }
    throw .unknown(
      "The order in patch list:\n\(GoText.text(.array(elements)))\n "
        + "doesn't match $setElementOrder list:\n\(GoText.text(.array(order)))\n")
  }

  private static func firstPositions(in elements: [Value], _ key: ByteString) throws(APIError)
    -> [Value: Int]
  {
    var positions: [Value: Int] = [:]
    for (position, element) in elements.enumerated().reversed() {
      positions[try identity(of: element, key)] = position
    }
    return positions
  }

  /// Sorts the elements that the patch names into its order. Each other element stays before the first of those that it
  /// preceded in the stored list.
  private static func arranged(
    _ elements: [Value], _ key: ByteString, by requested: [Value: Int], _ stored: [Value: Int]
  ) -> [Value] {
    func position(_ element: Value, in positions: [Value: Int]) -> Int? {
      element[key].flatMap { positions[$0] }
    }
    func sorted(_ elements: [Value], by positions: [Value: Int]) -> [Value] {
      elements.map { (position($0, in: positions) ?? .max, $0) }.sorted { $0.0 < $1.0 }.map(\.1)
    }
    var others = sorted(elements.filter { position($0, in: requested) == nil }, by: stored)[...]
    var result: [Value] = []
    for element in sorted(elements.filter { position($0, in: requested) != nil }, by: requested) {
      let limit = position(element, in: stored) ?? 0
      while let other = others.first, position(other, in: stored) ?? .max < limit {
        result.append(others.removeFirst())
      }
      result.append(element)
    }
    return result + others
  }
}
