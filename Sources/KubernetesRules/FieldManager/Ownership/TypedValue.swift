public import KeelsonDocuments
internal import KeelsonPrimitives

/// Schema-aware operations on values, like those of `typed.TypedValue` in structured-merge-diff.
public enum TypedValue {
  /// Returns the fields that a configuration sets: its leaves, map entries and associative list elements.
  static func fields(of value: Value, _ schema: ValueSchema) -> FieldSet {
    switch (schema.parts(of: value), value) {
    case (.members, .object(let object)):
      return FieldSet(
        object.members.compactMap { member in
          guard let (schema, isNamed) = schema.member(member.name) else { return nil }
          return FieldSet.Branch(
            element: .field(member.name),
            isMember: !isNamed || isLeaf(member.value, schema),
            inside: fields(of: member.value, schema))
        })
    case (.elements(let keys), .array(let elements)):
      let inner = schema.element
      return FieldSet(
        KeyedElements(elements, schema, keys).groups.map { group in
          FieldSet.Branch(
            element: group.element, isMember: true,
            inside: group.values.count > 1 ? FieldSet() : fields(of: group.values[0], inner))
        })
    default: return FieldSet()
    }
  }

  /// Returns whether a named field is itself a member of the set, because its value is atomic, null or an empty map.
  private static func isLeaf(_ value: Value, _ schema: ValueSchema) -> Bool {
    if value == .null || value == .emptyObject { return true }
    return schema.parts(of: value) == .none
  }

  /// Merges a configuration into a stored value.
  ///
  /// Maps are merged key by key. Associative lists take the configuration's order, and an element that only the stored
  /// list has stays before the next element that both lists have.
  public static func merged(_ own: Value, into stored: Value, _ schema: ValueSchema) -> Value {
    let parts = schema.parts(of: own == .null ? stored : own)
    guard parts != .none, parts == schema.parts(of: stored) else { return own }
    switch (parts, stored, own) {
    case (.members, .object(let stored), .object(let own)) where !(stored.isEmpty && own.isEmpty):
      var members: [Value.Object.Member] = []
      for (name, stored, own) in MemberPairs(stored, own) {
        if let stored, let own, let inner = schema.member(name)?.schema {
          members.append(.init(name, merged(own, into: stored, inner)))
        } else if let value = own ?? stored {
          members.append(.init(name, value))
        }
      }
      return .object(Value.Object(ordered: members))
    case (.elements(let keys), .array(let stored), .array(let own)) where !(stored + own).isEmpty:
      return .array(merged(own, into: stored, schema, keys))
    // Null counts as an empty map or list, so it changes nothing.
    case (.members, .object(let object), .null) where !object.isEmpty: return stored
    case (.elements, .array(let elements), .null) where !elements.isEmpty: return stored
    default: return own
    }
  }

  private static func merged(
    _ own: [Value], into stored: [Value], _ schema: ValueSchema, _ keys: [ByteString]
  ) -> [Value] {
    let mine = own.map { schema.step(to: $0, keys: keys) }
    let theirs = stored.map { schema.step(to: $0, keys: keys) }
    let ownSteps = Set(mine)
    let counterparts = KeyedElements(stored, schema, keys)
    var result: [Value] = []
    result.reserveCapacity(own.count + stored.count)
    var position = 0
    /// Appends the elements that only the stored list has, up to the given common element.
    func advance(to step: PathElement?) {
      while position < stored.count, step == nil || theirs[position] != step {
        if !ownSteps.contains(theirs[position]) { result.append(stored[position]) }
        position += 1
      }
    }
    // For each index in the configuration, the next element that both lists have.
    var shared: [PathElement?] = Array(repeating: nil, count: own.count)
    for index in own.indices.reversed() {
      let isShared = mine[index].map { counterparts[$0] != nil } ?? false
      shared[index] = isShared ? mine[index] : index + 1 < own.count ? shared[index + 1] : nil
    }
    for (index, value) in own.enumerated() {
      advance(to: shared[index])
      guard let step = mine[index], let known = counterparts[step] else {
        result.append(value)
        continue
      }
      // If the stored list has the key several times, the match is ambiguous and nothing is merged.
      result.append(known.count > 1 ? value : merged(value, into: known[0], schema.element))
      if position < stored.count { position += 1 }
    }
    advance(to: nil)
    return result
  }

  /// Removes fields from a value. A map or list that becomes empty is replaced by null.
  /// - Parameter keepsEmpty: whether it stays empty instead if a CRD's schema would reject the null.
  static func removing(
    _ fields: FieldSet, from value: Value, _ schema: ValueSchema, keepsEmpty: Bool = false
  ) -> Value {
    var staysEmpty: Bool { keepsEmpty && schema.rejectsNull }
    switch (schema.parts(of: value), value) {
    case (.members, .object(let object)) where !object.isEmpty:
      let members = object.members.compactMap { member -> Value.Object.Member? in
        guard let branch = fields[.field(member.name)] else { return member }
        if branch.isMember { return nil }
        guard let schema = schema.member(member.name)?.schema else { return member }
        return .init(
          member.name, removing(branch.inside, from: member.value, schema, keepsEmpty: keepsEmpty))
      }
      return members.isEmpty && !staysEmpty ? .null : .object(Value.Object(ordered: members))
    case (.elements(let keys), .array(let elements)) where !elements.isEmpty:
      let inner = schema.element
      let rest = elements.compactMap { element -> Value? in
        guard let step = schema.step(to: element, keys: keys), let branch = fields[step] else {
          return element
        }
        return branch.isMember
          ? nil : removing(branch.inside, from: element, inner, keepsEmpty: keepsEmpty)
      }
      return rest.isEmpty && !staysEmpty ? .null : .array(rest)
    case (.none, .array), (.none, .object): return .null
    default: return value
    }
  }
}

/// The elements of an associative list, grouped by path element.
struct KeyedElements {
  /// The groups, in order of first occurrence.
  private(set) var groups: [(element: PathElement, values: [Value])] = []
  private(set) var hasUnkeyedElement = false
  /// The index of each group; nil while there are so few groups that a linear search is faster than hashing.
  private var indexByKey: [PathElement: Int]?

  private static let comparedMax = 8

  /// Groups the elements, skipping those without a valid key.
  init(_ elements: [Value], _ schema: ValueSchema, _ keys: [ByteString]) {
    groups.reserveCapacity(elements.count)
    for value in elements {
      guard let element = schema.step(to: value, keys: keys) else {
        hasUnkeyedElement = true
        continue
      }
      if let position = position(of: element) {
        groups[position].values.append(value)
        continue
      }
      indexByKey?[element] = groups.count
      groups.append((element, [value]))
      if indexByKey == nil, groups.count > Self.comparedMax {
        indexByKey = Dictionary(
          uniqueKeysWithValues: groups.enumerated().map { ($0.element.element, $0.offset) })
      }
    }
  }

  private func position(of element: PathElement) -> Int? {
    indexByKey.map { $0[element] } ?? groups.firstIndex { $0.element == element }
  }

  subscript(element: PathElement) -> [Value]? { position(of: element).map { groups[$0].values } }
}
