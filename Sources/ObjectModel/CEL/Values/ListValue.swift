internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A CEL list, either built by an expression or backed by input data.
public final class ListValue: Sendable {
  enum Storage: Sendable {
    case values([ExpressionValue])
    case data(any DataNode, element: ExpressionType)
  }

  let storage: Storage
  /// How elements are matched in equality tests and concatenation.
  let identity: ElementIdentity
  let hasSchema: Bool
  let depth: Int
  public let count: Int

  /// Creates a list from evaluated elements. Cost: O(n).
  public convenience init(_ values: [ExpressionValue]) { self.init(values, identity: .position) }

  init(_ values: [ExpressionValue], identity: ElementIdentity, hasSchema: Bool = false) {
    // The cost limits alone would allow lists of gigabytes.
    WorkBudget.charge(steps: values.count * MemoryLayout<ExpressionValue>.stride)
    storage = .values(values)
    self.identity = identity
    self.hasSchema = hasSchema
    count = values.count
    var deepest = 0
    for value in values { deepest = max(deepest, value.depth) }
    depth = deepest + 1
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
    if case .dyn = type { hasSchema = false } else { hasSchema = true }
    self.count = count
    depth = 1
  }

  public var isEmpty: Bool { count == 0 }

  /// Returns the element at an index, which must be in bounds.
  public func element(at index: Int) throws(EvaluationError) -> ExpressionValue {
    switch storage {
    case .values(let values): values[index]
    case .data(let node, let type): try ExpressionValue(node.element(at: index), as: type)
    }
  }

  /// Returns all elements. Cost: O(n).
  public func elements() throws(EvaluationError) -> [ExpressionValue] {
    if case .values(let values) = storage { return values }
    return try (0..<count).map(element(at:))
  }
}

/// The rule that identifies the elements of a list.
enum ElementIdentity: Hashable, Sendable {
  /// By index: an ordinary list.
  case position
  /// By value: `x-kubernetes-list-type: set`.
  case value
  /// By the values of these fields: `x-kubernetes-list-type: map`.
  case keys([ByteString])
}
