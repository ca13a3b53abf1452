internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonPrimitives

/// Repeats the change from one state of an object to another in a third, as `git cherry-pick` does.
///
/// Its units are those of server-side apply: the members of maps, and the elements of keyed lists.
struct FieldMerge {
  /// A field to which the change gives another value than the target has.
  struct Change {
    let path: [Step]
    let old: Value?
    let new: Value?
    let target: Value?

    /// Whether the target has changed the field too.
    var collides: Bool { old != target }
    var isList: Bool { (new ?? target)?.elements != nil }
  }

  enum Step: Hashable {
    case member(ByteString)
    /// The element of a list that has these values in its keys. Without keys, that is its own value.
    case element(keys: [ByteString], identity: Value)

    func child(of value: Value?) -> Value? {
      switch self {
      case .member(let name): value?[name]
      case .element(let keys, _): value?.elements?.first { Step(to: $0, keys) == self }
      }
    }

    fileprivate init(to element: Value, _ keys: [ByteString]) {
      let identity = keys.isEmpty ? element : .array(keys.map { element[$0] ?? .null })
      self = .element(keys: keys, identity: identity)
    }
  }

  /// Returns the value that such a field gets.
  let resolve: (Change) -> Value?

  func merging(from old: Value, to new: Value, into target: Value, _ schema: ValueSchema) -> Value {
    merging(Sides(old: old, new: new, target: target), at: [], schema) ?? target
  }

  private struct Sides {
    var old: Value?
    var new: Value?
    var target: Value?

    var values: [Value] { [old, new, target].compactMap(\.self) }

    subscript(step: Step) -> Sides {
      Sides(old: step.child(of: old), new: step.child(of: new), target: step.child(of: target))
    }
  }

  private func merging(_ sides: Sides, at path: [Step], _ schema: ValueSchema) -> Value? {
    if sides.old == sides.new { return sides.target }
    if sides.new == sides.target { return sides.new }

    // What one side alone adds or removes is one unit. So is a list's element that a side lacks.
    let values = sides.values
    let isElement = if case .element? = path.last { true } else { false }
    let isUnit = values.count < 3 && (isElement || sides.old == sides.target)
    var merged: Value?
    switch schema.parts(of: values[0]) {
    case .members where !isUnit && values.allSatisfy({ $0.object != nil }):
      merged = mergingMembers(sides, at: path, schema)
    case .elements(let keys) where !isUnit && values.allSatisfy({ $0.elements != nil }):
      merged = mergingElements(sides, by: keys, at: path, schema)
    default: break
    }

    guard let merged else {
      return resolve(Change(path: path, old: sides.old, new: sides.new, target: sides.target))
    }
    let isEmpty = merged == .emptyObject || merged == .array([])
    return isEmpty && (sides.new == nil || sides.target == nil) ? nil : merged
  }

  private func mergingMembers(_ sides: Sides, at path: [Step], _ schema: ValueSchema) -> Value {
    let names = [sides.old, sides.new].flatMap { $0?.object?.members.map(\.name) ?? [] }
    var result = sides.target?.object ?? Value.Object()
    for name in Set(names).sorted() {
      let step = Step.member(name)
      result[name] = merging(sides[step], at: path + [step], schema.member(name)?.schema ?? .free)
    }
    return .object(result)
  }

  /// Returns nil if the keys do not tell the elements apart.
  private func mergingElements(
    _ sides: Sides, by keys: [ByteString], at path: [Step], _ schema: ValueSchema
  ) -> Value? {
    let lists = [sides.old, sides.new, sides.target].map { $0?.elements ?? [] }
    let orders = lists.map { list in list.map { Step(to: $0, keys) } }
    guard orders.allSatisfy({ Set($0).count == $0.count }) else { return nil }

    let elements = zip(orders, lists).map { Dictionary(uniqueKeysWithValues: zip($0, $1)) }
    let merged = Self.order(old: orders[0], new: orders[1], target: orders[2]).compactMap { step in
      let sides = Sides(old: elements[0][step], new: elements[1][step], target: elements[2][step])
      return merging(sides, at: path + [step], schema.element)
    }
    return .array(merged)
  }

  /// Returns the elements of both sides, in the order of the side that has moved some. Order matters
  /// for init containers, and for variables that refer to earlier ones.
  private static func order(old: [Step], new: [Step], target: [Step]) -> [Step] {
    let shared = Set(old).intersection(target)
    let isMoved = old.filter(shared.contains) != target.filter(shared.contains)
    let leading = isMoved ? target : new
    let known = Set(leading)

    // Each further element follows its predecessor.
    var followers: [Step?: [Step]] = [:]
    var predecessor: Step?
    for step in isMoved ? new : target {
      if known.contains(step) {
        predecessor = step
      } else {
        followers[predecessor, default: []].append(step)
      }
    }
    return (followers[nil] ?? []) + leading.flatMap { [$0] + (followers[$0] ?? []) }
  }
}

extension [FieldMerge.Step] {
  func value(in object: Value?) -> Value? { reduce(object) { $1.child(of: $0) } }

  /// The path for messages, such as `spec.containers[web].image`.
  var title: ByteString {
    let parts = map { step -> ByteString in
      switch step {
      case .member(let name): return ".\(name)"
      case .element(_, let identity):
        let values = (identity.elements ?? [identity]).map { $0.string ?? $0.jsonText }
        return "[\(values.joined(separator: ","))]"
      }
    }
    return ByteString(parts.joined().dropFirst())
  }
}
