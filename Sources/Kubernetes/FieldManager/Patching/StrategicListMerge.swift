internal import APIMachinery
internal import Documents

/// Merges a list of a strategic patch into the list that an object has.
struct StrategicListMerge {
  /// The member whose value tells which elements are the same; nil for lists of scalars.
  let key: String?
  /// Whether elements are merged; else the patch's list replaces the other.
  let merges: Bool
  /// The list's type.
  let type: FieldType

  /// The merged list: the patch's elements in their order, and between them the others where they were.
  /// - Parameter order: the order of all elements that whoever made the patch knew; nil for that of the patch.
  /// Cost: O(elements).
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

  /// Whether the elements are maps; all must be alike.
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

  /// Carries out what elements with a directive ask for.
  /// - Returns: the patch's other elements, and what is left of the stored ones.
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

  /// The value that tells which element of the other list is the same.
  private static func identity(of element: Value, _ key: String?) throws(APIError) -> Value {
    guard let key else { return element }
    guard let value = element[key] else {
      throw .unknown("map: \(GoText.text(element)) does not contain declared merge key: \(key)")
    }
    return value
  }

  /// The elements of a patch must come in the order that the patch asks for.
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

  /// The elements in the order that is asked for: the patch's, and where it has none, those that say no more than which
  /// stored element is meant.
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
