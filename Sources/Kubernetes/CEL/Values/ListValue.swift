/// Values in order: an expression's own, or a list in somebody's data.
public final class ListValue: Sendable {
  enum Storage: Sendable {
    case values([ExpressionValue])
    case data(any DataNode, element: ExpressionType)
  }

  let storage: Storage
  /// Which elements are the same, where the list's definition says that order does not matter.
  let identity: ElementIdentity
  let depth: Int
  /// The number of elements.
  public let count: Int

  /// Makes a list. Cost: O(n).
  public init(_ values: [ExpressionValue]) {
    storage = .values(values)
    identity = .position
    count = values.count
    var deepest = 0
    for value in values { deepest = max(deepest, value.depth) }
    depth = deepest + 1
  }

  init(_ values: [ExpressionValue], identity: ElementIdentity) {
    storage = .values(values)
    self.identity = identity
    count = values.count
    depth = 1
  }

  init(_ node: any DataNode, count: Int, as type: ExpressionType) {
    switch type {
    case .list(let element):
      storage = .data(node, element: element)
      identity = .position
    case .unordered(let element, let keys):
      storage = .data(node, element: element)
      identity = keys.isEmpty ? .value : .keys(keys)
    default:
      storage = .data(node, element: .dyn)
      identity = .position
    }
    self.count = count
    depth = 1
  }

  /// Whether there are no elements.
  public var isEmpty: Bool { count == 0 }

  /// An element; the place must be one of the list's.
  public func element(at index: Int) throws(EvaluationError) -> ExpressionValue {
    switch storage {
    case .values(let values): values[index]
    case .data(let node, let type): try ExpressionValue(node.element(at: index), as: type)
    }
  }

  /// All elements. Cost: O(n).
  public func elements() throws(EvaluationError) -> [ExpressionValue] {
    if case .values(let values) = storage { return values }
    var values: [ExpressionValue] = []
    values.reserveCapacity(count)
    for index in 0..<count { values.append(try element(at: index)) }
    return values
  }
}

/// What makes two elements of a list the same one.
enum ElementIdentity: Hashable, Sendable {
  /// Their place: a plain list.
  case position
  /// Their value: `x-kubernetes-list-type: set`.
  case value
  /// The members of these names: `x-kubernetes-list-type: map`.
  case keys([String])
}
