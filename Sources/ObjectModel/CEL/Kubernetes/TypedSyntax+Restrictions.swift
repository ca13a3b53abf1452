public import KeelsonPrimitives

extension Expression {
  /// Returns why kube-apiserver would reject a new expression that `init` accepts, or nil if it would not.
  public static func restriction(
    of source: ByteString, variables: [ExpressionVariable], allowsPatchTypes: Bool
  ) -> ByteString? {
    let tree: TypedSyntax
    do throws(ExpressionIssues) {
      tree = try TypedSyntax(source, variables: variables, allowsPatchTypes: allowsPatchTypes)
    } catch {
      return "compilation failed: \(error.text)"
    }

    let errors = tree.restrictionErrors
    if !errors.isEmpty { return "compilation failed: \(ExpressionIssues(errors, in: source).text)" }
    return tree.instantiationError.map { "program instantiation failed: \($0)" }
  }
}

/// The checks of kube-apiserver that go beyond `Compiler`. They apply only to new expressions, so that stored ones keep running.
extension TypedSyntax {
  /// Returns why kube-apiserver would not compile the expression.
  var restrictionErrors: [SyntaxError] {
    var errors: [SyntaxError] = []
    // The arguments of `format` may have mixed types at any depth.
    var pending = [(syntax: root, isFormatArgument: false)]
    while let (syntax, isInFormat) = pending.popLast(), errors.count < 10 {
      var isFormatArgument = isInFormat
      if isQualifier(syntax) { continue }
      switch syntax.kind {
      case .bind: errors.append(Self.undeclared("cel", syntax))
      case .call(let name, let target, let arguments):
        if name == "format" { isFormatArgument = true }
        if let error = callError(syntax, name, target, arguments) { errors.append(error) }
      case .index(let operand, let index, _):
        if let error = keyError(operand, index, at: syntax.offset) { errors.append(error) }
      case .list(let elements) where !isFormatArgument:
        errors += mixedTypes(elements.map { ($0.value, $0.isOptional) })
      case .map(let entries) where !isFormatArgument:
        errors += mixedTypes(entries.map { ($0.key, false) })
        errors += mixedTypes(entries.map { ($0.value, $0.isOptional) })
      default: break
      }
      pending += syntax.children.map { ($0, isFormatArgument) }
    }
    return errors
  }

  /// Returns why kube-apiserver would compile the expression, but fail to instantiate its program.
  var instantiationError: ByteString? {
    var pending = [root]
    while let syntax = pending.popLast() {
      if case .identifier(let name, _) = syntax.kind, ["timestamp", "duration"].contains(name),
        !isQualifier(syntax), type(of: syntax) == .type
      {
        return "reference to undefined type: \(name)"
      }
      do {
        if case .index(_, let index, _) = syntax.kind, let key = try Self.folded(index) {
          try Selection.requireIndex(key)
        }
        if case nil = try Self.folded(syntax) { pending += syntax.children }
      } catch {
        return (error as? EvaluationError)?.message ?? "\(error)"
      }
    }
    return patternError
  }

  private static func undeclared(_ name: ByteString, _ syntax: Syntax) -> SyntaxError {
    SyntaxError("undeclared reference to '\(name)' (in container '')", at: syntax.offset)
  }

  private func callError(
    _ call: Syntax, _ name: ByteString, _ target: Syntax?, _ arguments: [Syntax]
  ) -> SyntaxError? {
    let (function, receiver) = function(name, on: target)
    if function.hasPrefix("math.") || function.hasPrefix("base64.") {
      return Self.undeclared(ByteString(function.prefix { $0 != "." }), target ?? call)
    }
    if function == "duration", case .constant(.int)? = arguments.first?.kind {
      return SyntaxError("invalid duration argument", at: arguments[0].offset)
    }
    // cel-go takes the first argument for the pattern, also in the form in which it is the text.
    if function == "matches", case .constant(.string(let text))? = arguments.first?.kind,
      (try? RegularExpression(text)) == nil
    {
      return SyntaxError("invalid matches argument", at: arguments[0].offset)
    }
    guard let receiver else { return nil }
    if name == "sign" || name == "reverse" && type(of: receiver) == .string {
      return SyntaxError(
        "found no matching overload for '\(name)' applied to '\(type(of: receiver).description).()'",
        at: call.offset)
    }
    guard name == "format", case .constant(.string(let template)) = receiver.kind,
      case .list(let elements)? = arguments.first?.kind
    else { return nil }
    return formatError(template, elements.map(\.value), at: call.offset)
  }

  /// Rejects a number as the key of a map that has another type of numbers.
  private func keyError(_ map: Syntax, _ index: Syntax, at offset: Int) -> SyntaxError? {
    var container = type(of: map)
    if case .optional(let content) = container { container = content }
    let numbers: [ExpressionType] = [.int, .uint, .double]
    let given = type(of: index)
    guard case .map(let key, _) = container, key != given, numbers.contains(key),
      numbers.contains(given)
    else { return nil }
    return SyntaxError(
      "found no matching overload for '_[_]' applied to '(\(container.description), \(given.description))'",
      at: offset)
  }

  /// Evaluates a literal or its conversion, which kube-apiserver does before any request. Returns nil for anything else.
  private static func folded(_ syntax: Syntax) throws -> ExpressionValue? {
    switch syntax.kind {
    case .constant(let value): return value
    // No conversion and no index accepts a list or a map, so their content does not matter.
    case .list where syntax.children.allSatisfy(isLiteral): return .list(ListValue([]))
    case .map where syntax.children.allSatisfy(isLiteral): return .map(try MapValue([]))
    default: break
    }
    guard case .call(let name, nil, let arguments) = syntax.kind, arguments.count == 1,
      ["bool", "bytes", "double", "duration", "dyn", "int", "string", "timestamp", "uint"]
        .contains(name), let value = try folded(arguments[0])
    else { return nil }
    if name == "dyn" { return value }
    guard let function = Function.all[name]?.first(where: { $0.accepts([value]) }) else {
      throw EvaluationError.noOverload
    }
    var frame = Frame(locals: 0, inputs: [], zones: nil, allowance: ExpressionLimits.callCost)
    return try function.body([value], &frame)
  }

  private static func isLiteral(_ syntax: Syntax) -> Bool {
    switch syntax.kind {
    case .constant: true
    case .list, .map: syntax.children.allSatisfy(isLiteral)
    default: false
    }
  }

  /// Requires equal types in a literal. Unlike in type checking, `dyn` matches only itself.
  private func mixedTypes(_ elements: [(syntax: Syntax, isOptional: Bool)]) -> [SyntaxError] {
    let types = elements.map { syntax, isOptional in
      let type = type(of: syntax)
      if isOptional, case .optional(let content) = type { return content }
      return type
    }
    guard let index = types.firstIndex(where: { $0 != types[0] }) else { return [] }
    return [
      SyntaxError(
        "expected type '\(types[0].description)' but found '\(types[index].description)'",
        at: elements[index].syntax.offset)
    ]
  }

  /// Checks the clauses of a literal format string against the types of its arguments.
  private func formatError(_ template: ByteString, _ arguments: [Syntax], at offset: Int)
    -> SyntaxError?
  {
    var rest = template[...]
    var count = 0
    do {
      while let scalar = rest.popFirst() {
        guard scalar == "%", let (clause, _) = try StringFormatter.clause(&rest) else { continue }
        guard count < arguments.count else { throw EvaluationError("index \(count) out of range") }
        if let wrong = unformattable(arguments[count], by: clause) {
          let error = StringFormatter.failure(clause, given: type(of: wrong).description)
          return SyntaxError(error.message, at: wrong.offset)
        }
        count += 1
      }
    } catch {
      return SyntaxError((error as? EvaluationError)?.message ?? "\(error)", at: offset)
    }
    if count == arguments.count { return nil }
    return SyntaxError(
      "too many arguments supplied to string.format (expected \(count), got \(arguments.count))",
      at: offset)
  }

  /// Returns the argument, or the element of it, whose type the clause does not accept.
  private func unformattable(_ argument: Syntax, by clause: Unicode.Scalar) -> Syntax? {
    switch (clause, type(of: argument)) {
    case (_, .dyn), ("d", .int), ("d", .uint), ("o", .int), ("o", .uint): nil
    case ("f", .double), ("f", .string), ("e", .double), ("e", .string): nil
    case ("b", .int), ("b", .uint), ("b", .bool): nil
    case ("x", let type), ("X", let type):
      [.int, .uint, .string, .bytes].contains(type) ? nil : argument
    case ("s", .object), ("s", .optional), ("s", .extended): argument
    case ("s", _):
      switch argument.kind {
      case .list, .map: argument.children.compactMap { unformattable($0, by: "s") }.first
      default: nil
      }
    default: argument
    }
  }
}
