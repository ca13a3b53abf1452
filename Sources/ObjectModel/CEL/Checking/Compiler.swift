internal import KeelsonPrimitives

/// Type-checks a syntax tree, and compiles it into closures.
struct Compiler {
  struct Part {
    var code: Code
    var type: ExpressionType
    var constant: ExpressionValue?

    init(_ type: ExpressionType, _ code: @escaping Code) {
      self.code = code
      self.type = type
    }

    init(_ type: ExpressionType, constant: ExpressionValue) {
      self.init(type) { _ in constant }
      self.constant = constant
    }
  }

  /// A variable that a macro binds.
  struct Local {
    var name: ByteString
    var slot: Int
    var type: ExpressionType
  }

  let variables: [ExpressionVariable]
  /// Whether all elements of a list or map literal must have the same type.
  var requiresHomogeneousLiterals: Bool
  /// Whether the `Object` and `JSONPatch` types of mutating admission policies are available.
  var allowsPatchTypes = false
  var solver = TypeSolver()
  var locals: [Local] = []
  /// The number of slots that local variables need.
  private(set) var slots = 0
  private(set) var issues: [SyntaxError] = []
  /// The indices of the variables that the expression references.
  var used: Set<Int> = []
  /// The type of each compiled node. They are recorded only if this is not nil.
  var inferredTypes: [ObjectIdentifier: ExpressionType]?
  /// Whether an invalid literal pattern of `find` or `findAll` goes to `patternError` instead of `issues`.
  var defersPatternErrors = false
  var patternError: ByteString?

  /// Records a compile error. Only the first ten are kept.
  mutating func report(_ message: ByteString, at offset: Int) {
    if issues.count < 10 { issues.append(SyntaxError(message, at: offset)) }
  }

  mutating func failure(_ message: ByteString, at offset: Int) -> Part {
    report(message, at: offset)
    return Part(.dyn) { _ in throw EvaluationError(message) }
  }

  /// Declares local variables while `body` compiles their scope.
  mutating func with<Result>(
    _ variables: [(name: ByteString, type: ExpressionType)],
    _ body: (inout Compiler, _ firstSlot: Int) -> Result
  ) -> Result {
    let first = locals.count
    for (name, type) in variables {
      locals.append(Local(name: name, slot: locals.count, type: type))
    }
    slots = max(slots, locals.count)
    defer { locals.removeLast(variables.count) }
    return body(&self, first)
  }

  mutating func part(_ syntax: Syntax) -> Part {
    let part = compiled(syntax)
    inferredTypes?[ObjectIdentifier(syntax)] = part.type
    return part
  }

  private mutating func compiled(_ syntax: Syntax) -> Part {
    switch syntax.kind {
    case .constant(let value): return Part(Self.type(of: value), constant: value)
    case .identifier, .select: return name(syntax) ?? selection(syntax)
    case .has(let operand, let field): return presence(part(operand), field, at: syntax.offset)
    case .index(let operand, let index, let isOptional):
      return self.index(part(operand), part(index), isOptional: isOptional, at: syntax.offset)
    case .call(let name, let target, let arguments):
      return call(name, on: target, arguments, at: syntax.offset)
    case .unary(let name, let operand):
      let operand = part(operand)
      let type = overloads(Function.operators[name] ?? [], name, [operand], at: syntax.offset).type
      return Part(type, Operators.unary(name, operand.code))
    case .binary(let name, let left, let right):
      let parts = [part(left), part(right)]
      let type = overloads(Function.operators[name] ?? [], name, parts, at: syntax.offset).type
      // cel-go does not evaluate what it looks for in an empty list, so its errors are lost.
      if name == "@in", case .list(let list)? = parts[1].constant, list.isEmpty {
        return Part(type, constant: .bool(false))
      }
      return Part(type, Operators.binary(name, parts[0].code, parts[1].code))
    case .and(let terms): return logical("_&&_", terms, Operators.and, at: syntax.offset)
    case .or(let terms): return logical("_||_", terms, Operators.or, at: syntax.offset)
    case .conditional(let condition, let first, let second):
      return conditional(part(condition), branch(first), branch(second), at: syntax.offset)
    case .list(let elements): return list(elements)
    case .map(let entries): return map(entries)
    case .message(let name, let fields): return message(name, fields, at: syntax.offset)
    case .comprehension(let loop): return comprehension(loop, at: syntax.offset)
    case .bind(let name, let value, let body): return bind(name, value, body)
    case .mapOptional(let target, let name, let body, let isFlat):
      return mapOptional(target, name, body, isFlat: isFlat, at: syntax.offset)
    }
  }

  private static func type(of constant: ExpressionValue) -> ExpressionType {
    switch constant {
    case .bool: .bool
    case .int: .int
    case .uint: .uint
    case .double: .double
    case .string: .string
    case .bytes: .bytes
    case .null: .null
    default: .dyn
    }
  }

  private mutating func logical(
    _ name: ByteString, _ terms: [Syntax], _ code: ([Code]) -> Code, at offset: Int
  ) -> Part {
    let parts = terms.map { part($0) }
    for (syntax, part) in zip(terms, parts) { expectBool(part, at: syntax.offset) }
    return Part(.bool, code(parts.map(\.code)))
  }

  /// Compiles a branch of `?:`. cel-go passes on the result of a field selection or an index as it is.
  private mutating func branch(_ syntax: Syntax) -> Part {
    let part = part(syntax)
    switch (syntax.kind, solver.shape(part.type)) {
    case (.select, _), (.index, _): return part
    case (_, .optional), (_, .dyn), (_, .parameter):
      let code = part.code
      return Part(part.type) { frame in OptionalFunctions.rewrapped(try code(&frame)) }
    default: return part
    }
  }

  private mutating func conditional(
    _ condition: Part, _ first: Part, _ second: Part, at offset: Int
  ) -> Part {
    let isBool = solver.assign(condition.type, to: .bool)
    let type = solver.join(first.type, second.type)
    if !isBool || type == nil { mismatch("_?_:_", [condition, first, second], at: offset) }
    let (condition, first, second) = (condition.code, first.code, second.code)
    return Part(type ?? .dyn) { frame in
      try frame.work(3)
      return try condition(&frame).truth ? first(&frame) : second(&frame)
    }
  }

  /// Returns the name of a type for error messages.
  func text(_ type: ExpressionType) -> ByteString {
    solver.resolved(type, isFinal: true).description
  }

  /// Reports that no overload matches the arguments.
  mutating func mismatch(_ name: ByteString, _ parts: [Part], at offset: Int) {
    let types = parts.map { text($0.type) }
    let isMethod = name.hasPrefix(".")
    let arguments = types.dropFirst(isMethod ? 1 : 0).joined(separator: ", ")
    let receiver = isMethod ? "\(types.first ?? "")." : ""
    report(
      "found no matching overload for '\(isMethod ? ByteString(name.dropFirst()) : name)' applied to "
        + "'\(receiver)(\(arguments))'", at: offset)
  }

  /// Returns the overloads of a call that fit its arguments, and its result type. As in cel-go, the first of them
  /// binds the types that are still open, as that of the elements of `[]`.
  mutating func overloads(
    _ candidates: [Function], _ name: ByteString, _ arguments: [Part], at offset: Int
  ) -> (fitting: [Function], type: ExpressionType) {
    var fitting: [Function] = []
    var type: ExpressionType?
    for function in candidates where function.parameters.count == arguments.count {
      guard let result = fit(function, arguments) else { continue }
      fitting.append(function)
      type = type == nil || type == result ? result : .dyn
    }

    if fitting.isEmpty { mismatch(name, arguments, at: offset) }
    return (fitting, type ?? .dyn)
  }

  /// Returns a function's result type for these arguments, or nil if they do not match.
  private mutating func fit(_ function: Function, _ arguments: [Part]) -> ExpressionType? {
    let open = (0..<function.typeParameters).map { _ in solver.open() }
    let parameters = function.parameters.map { solver.instance($0, open) }
    guard solver.assign(arguments.map(\.type), to: parameters) else { return nil }
    return solver.resolved(solver.instance(function.result, open))
  }
}
