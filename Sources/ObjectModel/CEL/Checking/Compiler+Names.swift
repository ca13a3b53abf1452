internal import KeelsonPrimitives

extension Compiler {
  private static let types: [ByteString: ByteString] = {
    let names = [
      "bool", "int", "uint", "double", "string", "bytes", "list", "map", "type", "null_type",
      "optional_type", "google.protobuf.Timestamp", "google.protobuf.Duration", "net.IP",
      "net.CIDR", "kubernetes.URL", "kubernetes.Quantity", "kubernetes.Semver",
    ]
    var types = Dictionary(uniqueKeysWithValues: names.map { ($0, $0) })
    types["timestamp"] = "google.protobuf.Timestamp"
    types["duration"] = "google.protobuf.Duration"
    return types
  }()

  /// Resolves an identifier or a qualified name such as `a.b.c`. Returns nil if the expression is a field selection
  /// instead.
  mutating func name(_ syntax: Syntax) -> Part? {
    guard let name = Parser.qualifiedName(syntax) else { return nil }
    let first = name.prefix { $0 != "." }
    if !Self.isAbsolute(syntax), let local = locals.last(where: { $0.name == first }) {
      guard local.name == name else { return nil }
      let slot = local.slot
      return Part(local.type) { frame in
        try frame.charge(1)
        let value = try OptionalFunctions.usable(frame.locals[slot])
        return OptionalFunctions.rewrapped(value)
      }
    }
    if let position = variables.firstIndex(where: { $0.name == name }) {
      used.insert(position)
      return Part(variables[position].type.seen) { frame in
        try frame.charge(1)
        guard let value = frame.inputs[position] else {
          throw EvaluationError("no such attribute: \(name)")
        }
        return value
      }
    }
    if let type = Self.types[name] { return Part(.type, constant: .type(type)) }
    guard case .identifier = syntax.kind else { return nil }
    return failure("undeclared reference to '\(name)' (in container '')", at: syntax.offset)
  }

  private static func isAbsolute(_ syntax: Syntax) -> Bool {
    switch syntax.kind {
    case .identifier(_, let isAbsolute): isAbsolute
    case .select(let operand, _, _): isAbsolute(operand)
    default: false
    }
  }

  mutating func selection(_ syntax: Syntax) -> Part {
    guard case .select(let operand, let name, let isOptional) = syntax.kind else {
      return failure("unexpected expression", at: syntax.offset)
    }
    let part = part(operand)
    let type = fieldType(part.type, name, at: syntax.offset)
    let field = key(name, of: part.type)
    let code = part.code
    let lookupCost = Frame.lookupCost(field)
    if isOptional {
      let result =
        if case .optional = solver.shape(part.type) { type } else {
          ExpressionType.optional(type)
        }
      return Part(result) { frame in
        try frame.charge(1)
        try frame.traverse(lookupCost)
        return .optional(try Selection.optionalField(field, of: try code(&frame)))
      }
    }
    return Part(type) { frame in
      try frame.charge(1)
      let value = try code(&frame)
      try frame.traverse(lookupCost)
      return try frame.read(Selection.field(field, of: value))
    }
  }

  mutating func presence(_ part: Part, _ name: ByteString, at offset: Int) -> Part {
    _ = fieldType(part.type, name, at: offset)
    let field = key(name, of: part.type)
    let code = part.code
    let lookupCost = Frame.lookupCost(field)
    return Part(.bool) { frame in
      try frame.traverse(lookupCost)
      return .bool(try Selection.optionalField(field, of: try code(&frame)) != nil)
    }
  }

  /// Turns `__namespace__` into `namespace`, which is also found in an input that has its type only at compile time.
  private func key(_ name: ByteString, of type: ExpressionType) -> ByteString {
    guard case .object(let object) = solver.shape(type), let field = object.fields[name],
      FieldEscaping.reserved.contains(field.name)
    else { return name }
    return field.name
  }

  /// Returns the type of a field, and reports an error if the type has no such field.
  private mutating func fieldType(
    _ type: ExpressionType, _ field: ByteString, at offset: Int
  ) -> ExpressionType {
    switch solver.shape(type) {
    case .dyn, .parameter: _ = solver.assign(.dyn, to: type)
    case .object(let object):
      if let known = object.fields[field] { return known.type.seen }
      report("undefined field '\(field)'", at: offset)
    case .map(_, let value): return value
    case .optional(let inner): return .optional(fieldType(inner, field, at: offset))
    default: report("type '\(text(type))' does not support field selection", at: offset)
    }
    return .dyn
  }

  mutating func index(
    _ operand: Part, _ index: Part, isOptional: Bool, at offset: Int
  ) -> Part {
    var type = solver.shape(operand.type)
    var wraps = isOptional
    if case .optional(let inner) = type {
      type = solver.shape(inner)
      wraps = true
    }
    var result = ExpressionType.dyn
    var fits = true
    switch type {
    case .list(let element):
      fits = solver.assign(index.type, to: .int)
      result = element
    case .map(let key, let value):
      fits = solver.assign(index.type, to: key) || Self.areNumbers(solver, index.type, key)
      result = value
    case .dyn, .parameter: break
    default: fits = false
    }
    if !fits { mismatch(isOptional ? "_[?_]" : "_[_]", [operand, index], at: offset) }
    if wraps { result = .optional(result) }
    if wraps, type == .dyn { result = optionalElementType(of: operand, at: index) }

    let (operand, index) = (operand.code, index.code)
    return Part(result) { frame in
      let value = try operand(&frame)
      let key = try index(&frame)
      try frame.charge(1)
      try frame.look(for: key)
      return try frame.read(
        isOptional
          ? .optional(Selection.optionalElement(key, of: value))
          : Selection.element(key, of: value))
    }
  }

  /// Returns the type of an optional element of a `dyn` container.
  ///
  /// cel-go has an overload for each kind of container, and the type is `dyn` if several fit. Only one fits an optional
  /// container with a key that cannot be the index of a list. The use of the result then decides its type, but only
  /// in the analysis of a new expression, because a stored one may not have a consistent use.
  private mutating func optionalElementType(of container: Part, at key: Part) -> ExpressionType {
    guard case .optional = solver.shape(container.type), !solver.assign(key.type, to: .int) else {
      return .dyn
    }
    return .optional(inferredTypes == nil ? .dyn : solver.open())
  }

  /// Whether all types are `int`, `uint` or `double`, which are interchangeable as keys in map lookups.
  private static func areNumbers(
    _ solver: TypeSolver, _ types: ExpressionType...
  ) -> Bool {
    types.allSatisfy { [.int, .uint, .double].contains(solver.shape($0)) }
  }
}
