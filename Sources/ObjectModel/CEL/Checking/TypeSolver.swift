internal import KeelsonDocuments

/// Infers type parameters by unification, such as the T in `list<T> + list<T>`.
struct TypeSolver {
  private var known: [ExpressionType?] = []
  /// The undo log: each binding with its previous value.
  private var trail: [(parameter: Int, before: ExpressionType?)] = []

  /// The maximum nesting depth of a type. Deeper parts become `dyn`, and are checked at run time.
  private static let depth = 40

  /// Returns a new, unbound type parameter.
  mutating func open() -> ExpressionType {
    known.append(nil)
    return .parameter(known.count - 1)
  }

  /// Follows the bindings of a type parameter, but does not resolve nested types.
  func shape(_ type: ExpressionType) -> ExpressionType {
    var type = type
    while case .parameter(let number) = type, number >= 0, let next = known[number] { type = next }
    return type.seen
  }

  /// Substitutes all bound type parameters. If `isFinal`, unbound ones become `dyn`.
  func resolved(
    _ type: ExpressionType, isFinal: Bool = false, depth: Int = TypeSolver.depth
  ) -> ExpressionType {
    if depth == 0 { return .dyn }
    func inner(_ type: ExpressionType) -> ExpressionType {
      resolved(type, isFinal: isFinal, depth: depth - 1)
    }
    switch shape(type) {
    case .parameter where isFinal: return .dyn
    case .list(let element): return .list(inner(element))
    // A map type can double in size with each level.
    case .map(let key, let value):
      return WorkBudget.spend(steps: 100) ? .map(inner(key), inner(value)) : .dyn
    case .optional(let value): return .optional(inner(value))
    case let other: return other
    }
  }

  /// Instantiates a type from a function signature with the type parameters of one call.
  func instance(_ type: ExpressionType, _ parameters: [ExpressionType]) -> ExpressionType {
    switch type {
    case .parameter(let number) where number < 0: parameters[-number - 1]
    case .list(let element): .list(instance(element, parameters))
    case .map(let key, let value):
      .map(instance(key, parameters), instance(value, parameters))
    case .optional(let value): .optional(instance(value, parameters))
    default: type
    }
  }

  /// Returns whether `actual` is assignable to `expected`. New bindings are kept only on success.
  mutating func assign(_ actual: ExpressionType, to expected: ExpressionType) -> Bool {
    let mark = trail.count
    if fit(actual, expected) { return true }
    undo(to: mark)
    return false
  }

  /// Assigns several types at once. New bindings are kept only if all of them succeed.
  mutating func assign(_ actual: [ExpressionType], to expected: [ExpressionType]) -> Bool {
    let mark = trail.count
    for (actual, expected) in zip(actual, expected) where !fit(actual, expected) {
      undo(to: mark)
      return false
    }
    return true
  }

  private mutating func undo(to mark: Int) {
    while trail.count > mark {
      let change = trail.removeLast()
      known[change.parameter] = change.before
    }
  }

  /// Returns the more general of two types, or nil if they are incompatible.
  mutating func join(_ first: ExpressionType, _ second: ExpressionType) -> ExpressionType? {
    guard assign(first, to: second) else { return nil }
    return general(first, second)
  }

  private mutating func set(_ number: Int, _ type: ExpressionType) -> Bool {
    let type = resolved(type)
    if type == .parameter(number) { return true }
    if mentions(type, number) { return false }
    trail.append((number, known[number]))
    known[number] = type
    return true
  }

  private func mentions(_ type: ExpressionType, _ number: Int) -> Bool {
    switch type {
    case .parameter(let other): other == number
    case .list(let element): mentions(element, number)
    case .map(let key, let value): mentions(key, number) || mentions(value, number)
    case .optional(let value): mentions(value, number)
    default: false
    }
  }

  private mutating func fit(_ actual: ExpressionType, _ expected: ExpressionType) -> Bool {
    if let fits = unifyParameter(expected, with: actual) ?? unifyParameter(actual, with: expected) {
      return fits
    }
    let (actual, expected) = (shape(actual), shape(expected))
    switch (actual, expected) {
    case (.dyn, _), (_, .dyn): return true
    case (.null, let other), (let other, .null): return Self.isNullable(other)
    case (.list(let actual), .list(let expected)): return fit(actual, expected)
    case (.optional(let actual), .optional(let expected)): return fit(actual, expected)
    case (.map(let key, let value), .map(let expectedKey, let expectedValue)):
      return WorkBudget.spend(steps: 20) && fit(key, expectedKey) && fit(value, expectedValue)
    default: return actual == expected
    }
  }

  /// Binds a type parameter, or widens its existing binding. Returns nil if `open` is not a type parameter.
  private mutating func unifyParameter(
    _ open: ExpressionType, with other: ExpressionType
  ) -> Bool? {
    guard case .parameter(let number) = open, number >= 0 else { return nil }
    guard let before = known[number] else { return set(number, other) }
    guard fit(other, before) else { return false }
    return set(number, general(other, before))
  }

  private static func isNullable(_ type: ExpressionType) -> Bool {
    switch type {
    case .null, .timestamp, .duration, .optional, .extended, .object: true
    default: false
    }
  }

  private func general(_ first: ExpressionType, _ second: ExpressionType) -> ExpressionType {
    if shape(first) == .null { return second }
    if shape(second) == .null { return first }
    return isAsGeneral(first, as: second) ? first : second
  }

  private func isAsGeneral(_ first: ExpressionType, as second: ExpressionType) -> Bool {
    switch (shape(first), shape(second)) {
    case (.dyn, _): true
    case (_, .dyn): false
    case (_, .parameter): true
    case (.parameter, _): false
    case (.list(let first), .list(let second)), (.optional(let first), .optional(let second)):
      isAsGeneral(first, as: second)
    case (.map(let key, let value), .map(let secondKey, let secondValue)):
      WorkBudget.spend(steps: 20) && isAsGeneral(key, as: secondKey)
        && isAsGeneral(value, as: secondValue)
    case (let first, let second): first == second
    }
  }
}
