public import Documents

/// Values as a tree of parts that different managers may own.
public enum TypedValue {
  /// The fields that a configuration sets: its leaves, and the elements of its lists.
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

  /// Whether a field is in the set though the schema names it: it has no parts, or says that it has none.
  private static func isLeaf(_ value: Value, _ schema: ValueSchema) -> Bool {
    if value == .null || value == .emptyObject { return true }
    return schema.parts(of: value) == .none
  }

  /// A configuration merged into an object.
  ///
  /// Maps are merged member by member. Lists whose elements are parts come in the configuration's order; what only the
  /// object has stays in front of the next element that both have.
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
    // Null is a map or list without anything, so it changes nothing.
    case (.members, .object(let object), .null) where !object.isEmpty: return stored
    case (.elements, .array(let elements), .null) where !elements.isEmpty: return stored
    default: return own
    }
  }

  private static func merged(
    _ own: [Value], into stored: [Value], _ schema: ValueSchema, _ keys: [String]
  ) -> [Value] {
    let mine = own.map { schema.step(to: $0, keys: keys) }
    let theirs = stored.map { schema.step(to: $0, keys: keys) }
    let ownSteps = Set(mine)
    let counterparts = KeyedElements(stored, schema, keys)
    var result: [Value] = []
    result.reserveCapacity(own.count + stored.count)
    var position = 0
    /// Puts in what only the object has, up to an element that both have.
    func advance(to step: PathElement?) {
      while position < stored.count, step == nil || theirs[position] != step {
        if !ownSteps.contains(theirs[position]) { result.append(stored[position]) }
        position += 1
      }
    }
    // The next element that both have, for each place in the configuration.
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
      // Of elements that occur more than once none can be told to be meant.
      result.append(known.count > 1 ? value : merged(value, into: known[0], schema.element))
      if position < stored.count { position += 1 }
    }
    advance(to: nil)
    return result
  }

  /// A value without some fields; null if nothing is left of a map or list.
  static func removing(_ fields: FieldSet, from value: Value, _ schema: ValueSchema) -> Value {
    switch (schema.parts(of: value), value) {
    case (.members, .object(let object)) where !object.isEmpty:
      let members = object.members.compactMap { member -> Value.Object.Member? in
        guard let branch = fields[.field(member.name)] else { return member }
        if branch.isMember { return nil }
        guard let schema = schema.member(member.name)?.schema else { return member }
        return .init(member.name, removing(branch.inside, from: member.value, schema))
      }
      return members.isEmpty ? .null : .object(Value.Object(ordered: members))
    case (.elements(let keys), .array(let elements)) where !elements.isEmpty:
      let inner = schema.element
      let rest = elements.compactMap { element -> Value? in
        guard let step = schema.step(to: element, keys: keys), let branch = fields[step] else {
          return element
        }
        return branch.isMember ? nil : removing(branch.inside, from: element, inner)
      }
      return rest.isEmpty ? .null : .array(rest)
    case (.none, .array), (.none, .object): return .null
    default: return value
    }
  }
}

/// The elements of a list by the steps to them.
struct KeyedElements {
  /// In the order in which the steps occur first.
  private(set) var groups: [(element: PathElement, values: [Value])] = []
  /// Where each step is among them; nil as long as they are so few that comparing is faster than hashing.
  private var indexByKey: [PathElement: Int]?

  private static let comparedMax = 8

  /// Elements to which there is no step are left out.
  init(_ elements: [Value], _ schema: ValueSchema, _ keys: [String]) {
    groups.reserveCapacity(elements.count)
    for value in elements {
      guard let element = schema.step(to: value, keys: keys) else { continue }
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

  /// The elements with a step; nil if there are none.
  subscript(element: PathElement) -> [Value]? { position(of: element).map { groups[$0].values } }
}
