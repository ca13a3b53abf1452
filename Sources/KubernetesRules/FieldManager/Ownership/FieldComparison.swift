internal import KeelsonDocuments

/// The fields that were removed, modified or added between two states of an object.
public struct FieldComparison {
  private(set) var removed = FieldSet()
  private(set) var modified = FieldSet()
  private(set) var added = FieldSet()
  /// Whether a changed associative list has an element without a key, which no field set can name.
  private(set) var hasUnkeyedElement = false

  /// The change to a field itself, as opposed to its children.
  private enum Change {
    case removed, modified, added
    /// Both removed and added: one list element has replaced several with its key.
    case replaced
  }

  /// Compares two states of an object. Cost: O(size of both values).
  init(_ before: Value, _ after: Value, _ schema: ValueSchema) {
    self = Self.compared(before, after, schema).inside
  }

  private init() {}

  package var isEmpty: Bool { removed.isEmpty && modified.isEmpty && added.isEmpty }

  var all: FieldSet { modified.union(added).union(removed) }

  /// Returns the comparison without the given fields and their children.
  func excluding(_ fields: FieldSet) -> FieldComparison {
    var rest = self
    rest.removed = removed.subtractingWhole(fields)
    rest.modified = modified.subtractingWhole(fields)
    rest.added = added.subtractingWhole(fields)
    return rest
  }

  private typealias Result = (own: Change?, inside: FieldComparison)

  /// Collects the results for a value's children. Unchanged children, which are the majority, allocate nothing.
  private struct Parts {
    var removed: [FieldSet.Branch] = []
    var modified: [FieldSet.Branch] = []
    var added: [FieldSet.Branch] = []
    var hasUnkeyedElement = false

    mutating func add(_ element: PathElement, _ result: Result) {
      func append(_ change: Change, _ inside: FieldSet, _ branches: inout [FieldSet.Branch]) {
        let isMember = result.own == change || result.own == .replaced && change != .modified
        guard isMember || !inside.isEmpty else { return }
        branches.append(.init(element: element, isMember: isMember, inside: inside))
      }
      if result.inside.hasUnkeyedElement { hasUnkeyedElement = true }
      append(.removed, result.inside.removed, &removed)
      append(.modified, result.inside.modified, &modified)
      append(.added, result.inside.added, &added)
    }
  }

  /// Builds the field sets from `parts`. `isInOrder` is whether the children were added in sorted order.
  private init(_ parts: Parts, isInOrder: Bool) {
    func fields(_ branches: [FieldSet.Branch]) -> FieldSet {
      isInOrder ? FieldSet(inOrder: branches) : FieldSet(branches)
    }
    removed = fields(parts.removed)
    modified = fields(parts.modified)
    added = fields(parts.added)
    hasUnkeyedElement = parts.hasUnkeyedElement
  }

  /// Compares two values, at least one of which must be present.
  private static func compared(
    _ before: Value?, _ after: Value?, _ schema: ValueSchema
  ) -> Result {
    var inside = FieldComparison()
    guard let before else {
      inside.added = fields(in: after ?? .null, schema, &inside.hasUnkeyedElement)
      return (.added, inside)
    }
    guard let after else {
      inside.removed = fields(in: before, schema, &inside.hasUnkeyedElement)
      return (.removed, inside)
    }
    // Most of an object is unchanged, and needs no schema lookup.
    if before == after { return (nil, inside) }
    let parts = schema.parts(of: after.isNull ? before : after)
    if before != .null, after != .null, schema.parts(of: before) != parts {
      // The value changed its type, so all of its old children are removed.
      inside.removed = fields(in: before, schema, &inside.hasUnkeyedElement)
      inside.added = fields(in: after, schema, &inside.hasUnkeyedElement)
      return (.modified, inside)
    }
    if parts == .none || before.isWithoutParts && after.isWithoutParts {
      return (.modified, inside)
    }
    var results = Parts()
    switch parts {
    case .members:
      for (name, before, after) in MemberPairs(changedFrom: before.object, to: after.object) {
        let inner = schema.member(name)?.schema ?? .opaque
        results.add(.field(name), compared(before, after, inner))
      }
    case .elements(let keys):
      results = elements(
        KeyedElements(before.elements ?? [], schema, keys),
        KeyedElements(after.elements ?? [], schema, keys),
        schema.element)
    case .none: break
    }
    return (nil, FieldComparison(results, isInOrder: parts == .members))
  }

  /// Returns all fields inside a value that was added or removed.
  private static func fields(
    in value: Value, _ schema: ValueSchema, _ hasUnkeyedElement: inout Bool
  ) -> FieldSet {
    if value.isWithoutParts { return FieldSet() }
    switch schema.parts(of: value) {
    case .none: return FieldSet()
    case .members:
      return FieldSet(
        inOrder: (value.object?.members ?? []).map { member in
          FieldSet.Branch(
            element: .field(member.name), isMember: true,
            inside: fields(
              in: member.value, schema.member(member.name)?.schema ?? .opaque, &hasUnkeyedElement))
        })
    case .elements(let keys):
      let inner = schema.element
      let elements = KeyedElements(value.elements ?? [], schema, keys)
      if elements.hasUnkeyedElement { hasUnkeyedElement = true }
      return FieldSet(
        elements.groups.map { group in
          FieldSet.Branch(
            element: group.element, isMember: true,
            inside: group.values.count > 1
              ? FieldSet() : fields(in: group.values[0], inner, &hasUnkeyedElement))
        })
    }
  }

  /// Compares keyed lists. Elements with duplicate keys are indistinguishable, and are compared as one atomic group.
  private static func elements(
    _ before: KeyedElements, _ after: KeyedElements, _ schema: ValueSchema
  ) -> Parts {
    let steps =
      before.groups.map(\.element) + after.groups.map(\.element).filter { before[$0] == nil }
    var parts = Parts(hasUnkeyedElement: after.hasUnkeyedElement)
    for step in steps {
      let (old, new) = (before[step] ?? [], after[step] ?? [])
      var result: Result
      switch (old.count > 1, new.count > 1) {
      case (false, false): result = compared(old.first, new.first, schema)
      case (true, true):
        result = (old == new ? nil : .modified, FieldComparison())
      case (true, false):
        result = new.isEmpty ? (nil, FieldComparison()) : compared(nil, new[0], schema)
        result.own = new.isEmpty ? .removed : .replaced
      case (false, true):
        result = old.isEmpty ? (nil, FieldComparison()) : compared(old[0], nil, schema)
        result.own = .added
      }
      parts.add(step, result)
    }
    return parts
  }
}
