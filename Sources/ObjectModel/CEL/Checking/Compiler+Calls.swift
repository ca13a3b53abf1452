internal import KeelsonDocuments
internal import KeelsonPrimitives

extension Compiler {
  mutating func call(
    _ name: ByteString, on target: Syntax?, _ arguments: [Syntax], at offset: Int
  ) -> Part {
    guard let target else { return call(name, arguments.map { part($0) }, at: offset) }
    // `math.ceil(x)` calls a namespaced function, unless `math` is a variable.
    if let space = Parser.qualifiedName(target), Self.isFunction("\(space).\(name)"),
      !isVariable(ByteString(space.prefix { $0 != "." }))
    {
      return call("\(space).\(name)", arguments.map { part($0) }, at: offset)
    }
    // The list of arguments for `format` may mix types.
    let wasRequired = requiresHomogeneousLiterals
    if name == "format" { requiresHomogeneousLiterals = false }
    defer { requiresHomogeneousLiterals = wasRequired }
    return call(".\(name)", [part(target)] + arguments.map { part($0) }, at: offset)
  }

  private static func isFunction(_ name: ByteString) -> Bool {
    Function.all[name] != nil || MathFunctions.extremes[name] != nil
  }

  private func isVariable(_ name: ByteString) -> Bool {
    locals.contains { $0.name == name } || variables.contains { $0.name == name }
  }

  private mutating func call(_ name: ByteString, _ arguments: [Part], at offset: Int) -> Part {
    if name == "dyn", arguments.count == 1 {
      return Part(.dyn, arguments[0].code)
    }
    var codes = arguments.map(\.code)
    if let most = MathFunctions.extremes[name] {
      return Part(.dyn) { [codes] frame in
        try frame.charge(1)
        let values = try codes.map { try $0(&frame) }
        return try MathFunctions.extreme(of: values, isGreatest: most, &frame)
      }
    }
    let isForPatches = name == PatchFunctions.escapeKey
    guard var candidates = Function.all[name], allowsPatchTypes || !isForPatches else {
      let plain = name.hasPrefix(".") ? ByteString(name.dropFirst()) : name
      return failure("undeclared reference to '\(plain)' (in container '')", at: offset)
    }
    // Kubernetes reverses only lists, so a `dyn` receiver must be one.
    if name == ".reverse", solver.shape(arguments[0].type) != .string {
      candidates.removeAll { $0.parameters[0] == .string }
    }
    let (fitting, type) = overloads(candidates, name, arguments, at: offset)
    checkLiteral(name, arguments, at: offset)
    if name == ".or" || name == ".orValue", codes.count == 2 {
      return Part(type, OptionalFunctions.alternative(codes[0], codes[1], isValue: name != ".or"))
    }
    if let pattern = constantPattern(name, arguments, at: offset) {
      return Part(type, PatternFunctions.code(name, pattern, codes))
    }
    if name == ".distinct" || name == ".sort", fitting.count == 1 {
      codes[0] = { [list = codes[0]] frame in
        try EvaluationError.fatal { .list(try [list(&frame)].list(0)) }
      }
    }
    // A call that fits one overload is bound to it. `size` has one implementation for all types.
    let callable = fitting.count == 1 && !name.hasSuffix("size") ? fitting : candidates
    return Part(type) { [codes] frame in
      let values = try codes.map { try $0(&frame) }
      try frame.charge(1)
      for function in callable where function.accepts(values) {
        return try function.body(values, &frame)
      }
      throw EvaluationError.noOverload
    }
  }

  /// Precompiles the regular expression of a call if it is a literal.
  private mutating func constantPattern(
    _ name: ByteString, _ arguments: [Part], at offset: Int
  ) -> RegularExpression? {
    guard PatternFunctions.names.contains(name), arguments.count > 1,
      case .string(let text)? = arguments[1].constant, !WorkBudget.isExceeded
    else { return nil }
    do throws(RegularExpressionError) {
      let expression = try RegularExpression(text)
      // The compiled expression keeps the instructions in memory.
      WorkBudget.charge(steps: 50 * expression.size)
      return expression
    } catch {
      if defersPatternErrors, !name.hasSuffix("matches") {
        patternError = error.message
      } else {
        report("invalid matches argument: \(error.message)", at: offset)
      }
      return nil
    }
  }

  /// Validates literal arguments of `duration()` and `timestamp()` at compile time.
  private mutating func checkLiteral(_ name: ByteString, _ arguments: [Part], at offset: Int) {
    guard arguments.count == 1, case .string(let text)? = arguments[0].constant else { return }
    if name == "duration", GoDuration.nanoseconds(text) == nil {
      report("invalid duration argument", at: offset)
    }
    if name == "timestamp", Timestamp(dateTime: text) == nil {
      report("invalid timestamp argument", at: offset)
    }
  }

  mutating func list(_ syntaxes: [Syntax.Element]) -> Part {
    var element: ExpressionType?
    var parts: [(code: Code, isOptional: Bool)] = []
    var constants: [ExpressionValue] = []
    for syntax in syntaxes {
      let part = part(syntax.value)
      let offset = syntax.value.offset
      element = join(
        element, syntax.isOptional ? content(part.type, at: offset) : part.type, at: offset)
      parts.append((part.code, syntax.isOptional))
      if !syntax.isOptional, let constant = part.constant { constants.append(constant) }
    }
    let elements = element ?? solver.open()
    let type = ExpressionType.list(solver.resolved(elements))
    if constants.count == syntaxes.count {
      return Part(type, constant: .list(ListValue(constants)))
    }
    return Part(type) { [parts] frame in
      try frame.charge(10)
      try frame.traverse(parts.count)
      let values = try parts.compactMap { part in
        let value = try part.code(&frame)
        return part.isOptional ? try Selection.content(of: value) : value
      }
      return try .bounded(ListValue(values))
    }
  }

  mutating func map(_ entries: [Syntax.Entry]) -> Part {
    var key: ExpressionType?
    var value: ExpressionType?
    var parts: [EntryCode] = []
    for entry in entries {
      let (keyPart, valuePart) = (part(entry.key), part(entry.value))
      let offset = entry.value.offset
      key = join(key, keyPart.type, at: entry.key.offset)
      value = join(
        value, entry.isOptional ? content(valuePart.type, at: offset) : valuePart.type, at: offset)
      parts.append((keyPart.code, valuePart.code, entry.isOptional))
    }
    let (keys, values) = (key ?? solver.open(), value ?? solver.open())
    let type = ExpressionType.map(solver.resolved(keys), solver.resolved(values))
    return Part(type, Self.mapCode(parts, cost: 30))
  }

  typealias EntryCode = (key: Code, value: Code, isOptional: Bool)

  static func mapCode(_ parts: [EntryCode], cost: Int) -> Code {
    { frame in
      try frame.charge(cost)
      try frame.traverse(parts.count)
      let entries = try parts.compactMap { part in
        let (key, value) = (try part.key(&frame), try part.value(&frame))
        let content = part.isOptional ? try Selection.content(of: value) : value
        return content.map { MapValue.Entry(key: key, value: $0) }
      }
      return try frame.map(entries)
    }
  }

  /// Returns the type in an optional element of a literal, such as `[?a]`.
  private mutating func content(_ type: ExpressionType, at offset: Int) -> ExpressionType {
    switch solver.shape(type) {
    case .optional(let inner): return inner
    case .dyn: break
    default:
      report("expected type 'optional_type(\(text(type)))' but found '\(text(type))'", at: offset)
    }
    return .dyn
  }

  /// Returns the element type of a literal after adding an element. Mixed types give `dyn`, and are an error in
  /// Kubernetes.
  private mutating func join(
    _ former: ExpressionType?, _ next: ExpressionType, at offset: Int
  ) -> ExpressionType {
    guard let former else { return next }
    if let joined = solver.join(former, next) { return joined }
    if requiresHomogeneousLiterals {
      report("expected type '\(text(former))' but found '\(text(next))'", at: offset)
    }
    return .dyn
  }
}

extension ExpressionValue {
  /// Wraps a list, and throws if it is nested too deeply.
  static func bounded(_ list: ListValue) throws -> ExpressionValue {
    if list.depth > ExpressionLimits.valueDepth { throw EvaluationError("values nest too deep") }
    return .list(list)
  }

  /// Wraps a map, and throws if it is nested too deeply.
  static func bounded(_ map: MapValue) throws -> ExpressionValue {
    if map.depth > ExpressionLimits.valueDepth { throw EvaluationError("values nest too deep") }
    return .map(map)
  }
}
