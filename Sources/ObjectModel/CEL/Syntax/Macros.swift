internal import KeelsonPrimitives

/// Recognizes the calls that are macros, such as `has`, `all` and `cel.bind`.
enum Macros {
  /// Returns the syntax node for a macro, or else for an ordinary call.
  static func call(
    _ name: ByteString, on target: Syntax?, _ arguments: [Syntax], at offset: Int
  ) throws(SyntaxError) -> Syntax {
    if let target {
      if let syntax = try member(name, on: target, arguments, at: offset) { return syntax }
    } else if name == "has", arguments.count == 1 {
      guard case .select(let operand, let field, isOptional: false) = arguments[0].kind else {
        throw SyntaxError("invalid argument to has() macro", at: arguments[0].offset)
      }
      return try Syntax(.has(operand, field), at: offset)
    }
    return try Syntax(.call(name, target: target, arguments), at: offset)
  }

  private static func member(
    _ name: ByteString, on target: Syntax, _ arguments: [Syntax], at offset: Int
  ) throws(SyntaxError) -> Syntax? {
    switch (name, arguments.count) {
    case ("bind", 3):
      guard case .identifier("cel", _) = target.kind else { return nil }
      return try Syntax(
        .bind(name: try variable(arguments[0]), value: arguments[1], body: arguments[2]),
        at: offset)
    case ("optMap", 2), ("optFlatMap", 2):
      return try Syntax(
        .mapOptional(
          target, name: try variable(arguments[0]), body: arguments[1],
          isFlat: name == "optFlatMap"),
        at: offset)
    default: break
    }
    guard let macro = Syntax.Macro(rawValue: name == "exists_one" ? "existsOne" : name),
      let names = variables(of: macro, arguments: arguments.count)
    else { return nil }
    let hasFilter = arguments.count == names + 2
    var variables: [ByteString] = []
    for argument in arguments.prefix(names) { variables.append(try variable(argument)) }
    if names == 2, variables[0] == variables[1] {
      throw SyntaxError("duplicate variable name: \(variables[0])", at: arguments[1].offset)
    }
    return try Syntax(
      .comprehension(
        Syntax.Comprehension(
          macro: macro, range: target, names: variables,
          filter: hasFilter ? arguments[names] : nil, body: arguments[arguments.count - 1])),
      at: offset)
  }

  /// Returns the number of iteration variables for an argument count, or nil if the macro has no such form.
  private static func variables(of macro: Syntax.Macro, arguments: Int) -> Int? {
    switch (macro, arguments) {
    case (.all, 2), (.exists, 2), (.existsOne, 2), (.filter, 2), (.sortBy, 2), (.map, 2), (.map, 3):
      1
    case (.all, 3), (.exists, 3), (.existsOne, 3), (.transformList, 3), (.transformList, 4),
      (.transformMap, 3), (.transformMap, 4), (.transformMapEntry, 3), (.transformMapEntry, 4):
      2
    default: nil
    }
  }

  private static func variable(_ syntax: Syntax) throws(SyntaxError) -> ByteString {
    guard case .identifier(let name, isAbsolute: false) = syntax.kind else {
      throw SyntaxError("argument must be a simple name", at: syntax.offset)
    }
    return name
  }
}
