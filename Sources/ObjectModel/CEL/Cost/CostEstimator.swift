internal import KeelsonPrimitives

/// Estimates the worst-case cost of a validation rule from the size bounds in its schema.
///
/// The result must equal kube-apiserver's, also where that is no true bound, because it decides whether a CRD is valid.
/// Source: "Resource use by validation functions" in
/// https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions.
struct CostEstimator {
  /// What is known about a subexpression.
  struct Term {
    var cost: Estimate = 0
    var type = ExpressionType.dyn
    /// The size, if it follows from the expression. It takes precedence over the schema.
    var size: Estimate?
    /// The lower bound of a string's size.
    var sizeMin: Estimate = 0
    var path = AccessPath()
    /// The size of a local variable, which applies only if neither schema nor type gives one.
    var localSize: Estimate?
    var entries: Entries?
    /// The value of an integer literal.
    var integer: Int64?
  }

  /// The sizes of the keys and values of a list or map that the expression builds.
  struct Entries {
    var isList: Bool
    var key: Estimate
    var value: Estimate

    static func union(_ first: Entries?, _ second: Entries?) -> Entries? {
      guard let first, let second else { return nil }
      return Entries(
        isList: first.isList, key: max(first.key, second.key), value: max(first.value, second.value)
      )
    }
  }

  static let listCost: Estimate = 10
  static let mapCost: Estimate = 30

  let tree: TypedSyntax
  let schema: SchemaSize
  private(set) var locals: [(name: ByteString, term: Term)] = []

  /// - Parameter schema: the bounds of `self` and `oldSelf`.
  static func cost(of tree: TypedSyntax, _ schema: SchemaSize) -> Estimate {
    var estimator = CostEstimator(tree: tree, schema: schema)
    return estimator.term(tree.root).cost
  }

  // MARK: Sizes

  /// Looks a path up in the schema. Its first step stands for `self`, whatever its name is.
  func size(at steps: ArraySlice<ByteString>) -> Estimate? {
    steps.isEmpty ? nil : schema.count(at: steps.dropFirst())
  }

  func knownSize(of term: Term) -> Estimate? {
    term.size ?? size(at: term.path.steps) ?? (Self.isScalar(term.type) ? 1 : term.localSize)
  }

  func size(of term: Term) -> Estimate { knownSize(of: term) ?? .unbounded }

  static func isScalar(_ type: ExpressionType) -> Bool {
    switch type {
    case .bool, .int, .uint, .double, .duration, .timestamp: true
    case .optional(let content): isScalar(content)
    default: false
    }
  }

  /// Estimates an operand, and fixes its size before other subexpressions can change its path.
  mutating func operand(_ syntax: Syntax) -> Term {
    var term = term(syntax)
    term.size = knownSize(of: term)
    return term
  }

  /// Declares local variables while `body` estimates their scope.
  mutating func with<Result>(
    _ variables: [(name: ByteString, term: Term)], _ body: (inout CostEstimator) -> Result
  ) -> Result {
    locals += variables
    defer { locals.removeLast(variables.count) }
    return body(&self)
  }

  // MARK: Expressions

  mutating func term(_ syntax: Syntax) -> Term {
    var term = untypedTerm(syntax)
    term.type = tree.type(of: syntax)
    return term
  }

  private mutating func untypedTerm(_ syntax: Syntax) -> Term {
    switch syntax.kind {
    case .constant(let value): Self.constant(value)
    case .identifier(let name, _): variable(name)
    case .select(let target, let field, let isOptional):
      selection(field, of: target, isOptional: isOptional)
    case .has(let target, _): Term(cost: term(target).cost)
    case .index(let target, let key, let isOptional):
      element(operand(target), operand(key), isOptional: isOptional)
    case .call(let name, let target, let arguments): call(name, on: target, arguments)
    case .unary(_, let target): unary(target, at: syntax.offset)
    case .binary(let name, let left, let right): binary(name, operand(left), operand(right))
    case .and(let terms), .or(let terms): Term(cost: terms.reduce(0) { $0 + term($1).cost })
    case .conditional(let condition, let first, let second):
      conditional(term(condition), operand(first), operand(second))
    case .list(let elements): list(elements.map { operand($0.value) })
    case .map(let entries): map(entries)
    case .comprehension(let loop): comprehension(loop)
    case .mapOptional(let target, let name, let body, let isFlat):
      mapOptional(target, name, body, isFlat: isFlat)
    // Validation rules cannot contain these.
    case .message, .bind: Term()
    }
  }

  private static func constant(_ value: ExpressionValue) -> Term {
    switch value {
    case .string(let text):
      Term(size: Estimate(text.count), sizeMin: Estimate(text.count))
    case .bytes(let bytes): Term(size: Estimate(bytes.count))
    case .int(let number): Term(size: 1, integer: number)
    default: Term(size: 1)
    }
  }

  func variable(_ name: ByteString) -> Term {
    var term = locals.last { $0.name == name }?.term ?? Term(path: AccessPath(name))
    term.cost = 1
    return term
  }

  private mutating func selection(_ field: ByteString, of target: Syntax, isOptional: Bool) -> Term
  {
    if tree.isQualifier(target) { return Term(cost: 1, path: AccessPath(field)) }
    let target = term(target)
    if isOptional { return Term(cost: target.cost + 1) }
    let path = target.path.appending(field)
    switch target.type {
    case .map, .object: return Term(cost: target.cost + 1, path: path)
    default: return Term(cost: target.cost, path: path)
    }
  }

  private func element(_ target: Term, _ key: Term, isOptional: Bool) -> Term {
    let cost = target.cost + key.cost + 1
    if isOptional { return Term(cost: cost) }
    if case .optional = target.type { return Term(cost: cost) }
    let path = target.path.appending("@values")
    return Term(cost: cost, size: target.entries?.value ?? size(at: path.steps), path: path)
  }

  private mutating func unary(_ target: Syntax, at offset: Int) -> Term {
    // The operators of `!!a` share an offset, and cancel out.
    if case .unary(_, let inner) = target.kind, target.offset == offset { return term(inner) }
    return Term(cost: term(target).cost + 1)
  }

  private func conditional(_ condition: Term, _ first: Term, _ second: Term) -> Term {
    Term(
      cost: condition.cost + max(first.cost, second.cost),
      size: max(size(of: first), size(of: second)), sizeMin: min(first.sizeMin, second.sizeMin),
      entries: .union(first.entries, second.entries))
  }

  private func list(_ elements: [Term]) -> Term {
    Term(
      cost: elements.reduce(Self.listCost) { $0 + $1.cost }, size: Estimate(elements.count),
      entries: Entries(isList: true, key: 1, value: elements.map(size(of:)).max() ?? 0))
  }

  private mutating func map(_ pairs: [Syntax.Entry]) -> Term {
    var cost = Self.mapCost
    var entries = Entries(isList: false, key: 0, value: 0)
    for pair in pairs {
      let (key, value) = (term(pair.key), term(pair.value))
      cost += key.cost + value.cost
      entries.key = max(entries.key, size(of: key))
      entries.value = max(entries.value, size(of: value))
    }
    return Term(cost: cost, size: Estimate(pairs.count), entries: entries)
  }
}
