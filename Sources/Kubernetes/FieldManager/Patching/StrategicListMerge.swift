internal import APIMachinery
internal import Documents

/// Merges one list of a strategic merge patch into the stored list.
struct StrategicListMerge {
  /// The merge key; nil for lists of scalars.
  let key: String?
  /// Whether elements are merged. Otherwise the patch's list replaces the stored list.
  let merges: Bool
  let type: FieldType

  /// Returns the patch's elements in their order, interleaved with the remaining stored elements. Cost: O(elements).
  /// - Parameter order: the `$setElementOrder` list; nil for the order of the patch.
  func merged(
    _ patch: [Value], into stored: [Value], order: [Value]?
  ) throws(APIError) -> [Value] {
    if patch.isEmpty, stored.isEmpty { return [] }
    if !merges, order == nil { return patch }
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
    return try ListMerge(keys: [key], type: type).merged(
      original: [], modified: try arranged(elements, order, among: rest, key), current: rest
    ) { _, own, stored throws(APIError) in
      guard case .object(let own) = own, case .object(let stored) = stored,
        case .list(let element) = type
      else { return own }
      return .object(try StrategicMergePatch.merged(own, into: stored, element))
    }
  }

  /// Returns whether the elements are maps. Throws unless all elements have the same type.
  private static func isOfMaps(_ stored: [Value], _ patch: [Value]) throws(APIError) -> Bool {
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
    _ patch: [Value], _ stored: [Value], _ key: String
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
    if isReplaced { return (elements, []) }
    if deleted.isEmpty { return (elements, stored) }
    return (elements, stored.filter { element in element[key].map(deleted.contains) != true })
  }

  /// Returns the value of an element's merge key, or the element itself in a list of scalars.
  private static func identity(of element: Value, _ key: String?) throws(APIError) -> Value {
    guard let key else { return element }
    guard let value = element[key] else {
      throw .unknown("map: \(GoText.text(element)) does not contain declared merge key: \(key)")
    }
    return value
  }

  /// Checks that the patch's elements appear in the order of `$setElementOrder`.
  private func check(_ elements: [Value], _ order: [Value], _ key: String?) throws(APIError) {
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

  /// Arranges the patch's elements in the requested order. A stored element that only the order names is represented by
  /// a stub with just its merge key.
  private func arranged(
    _ elements: [Value], _ order: [Value]?, among stored: [Value], _ key: String
  ) throws(APIError) -> [Value] {
    var storedCounts: [Value: Int] = [:]
    for element in stored { storedCounts[try Self.identity(of: element, key), default: 0] += 1 }
    var own: [Value: [Value]] = [:]
    for element in elements.reversed() {
      own[try Self.identity(of: element, key), default: []].append(element)
    }
    var result: [Value] = []
    for entry in order ?? elements {
      let identity = try Self.identity(of: entry, key)
      let isStored = storedCounts[identity, default: 0] > 0
      storedCounts[identity, default: 0] -= 1
      let element = own[identity]?.popLast()
      if isStored {
        result.append(element ?? .object([key: identity]))
      } else if let element {
        result +=
          StrategicMergePatch.withoutDirectives(element.withoutNullMembers).map { [$0] } ?? []
      }
    }
    return result
  }
}
