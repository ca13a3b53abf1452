internal import KeelsonDocuments
internal import KeelsonPrimitives

extension Value {
  /// Returns this edited object with the fields that its type has dropped.
  /// - Parameters:
  ///   - stored: the object on the server.
  ///   - known: `stored` after it was decoded and encoded again.
  func keepingFields(of stored: Value, notIn known: Value) -> Value {
    if self == known { return stored }
    if object != nil, let members = stored.object?.members {
      return members.reduce(self) { result, member in
        guard let before = known[member.name] else {
          return result.with(member.name, self[member.name] ?? member.value)
        }
        return result.with(
          member.name, self[member.name]?.keepingFields(of: member.value, notIn: before))
      }
    }
    guard let elements, let stored = stored.elements, let known = known.elements,
      stored.count == known.count
    else { return self }
    let origins = Self.origins(of: elements, in: known)
    return .array(
      zip(elements, origins).map { element, origin in
        origin.map { element.keepingFields(of: stored[$0], notIn: known[$0]) } ?? element
      })
  }

  /// Finds the former index of each element: by equality, by its name, or else by its position if it
  /// has no name and the list has kept its length.
  private static func origins(of elements: [Value], in known: [Value]) -> [Int?] {
    var (origins, free) = ([Int?](repeating: nil, count: elements.count), Array(known.indices))
    let rules: [(_ new: Int, _ old: Int) -> Bool] = [
      { elements[$0] == known[$1] },
      { elements[$0]["name"] != nil && elements[$0]["name"] == known[$1]["name"] },
      { elements[$0]["name"] == nil && elements.count == known.count && $0 == $1 },
    ]
    for matches in rules {
      for index in elements.indices where origins[index] == nil {
        origins[index] = free.firstIndex { matches(index, $0) }.map { free.remove(at: $0) }
      }
    }
    return origins
  }
}
