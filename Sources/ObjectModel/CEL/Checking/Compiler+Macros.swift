internal import KeelsonPrimitives

extension Compiler {
  mutating func comprehension(_ loop: Syntax.Comprehension, at offset: Int) -> Part {
    let range = part(loop.range)
    let types = elementTypes(range.type, names: loop.names.count, at: loop.range.offset)
    let (filter, body, slot) = with(Array(zip(loop.names, types))) { compiler, slot in
      (loop.filter.map { compiler.part($0) }, compiler.part(loop.body), slot)
    }
    if let filter { expectBool(filter, at: loop.filter?.offset ?? offset) }
    let code = Loop(
      range: range.code, names: loop.names.count, slot: slot, filter: filter?.code, body: body.code)
    switch loop.macro {
    case .all, .exists:
      expectBool(body, at: loop.body.offset)
      return Part(.bool, code.search(until: loop.macro == .exists))
    case .existsOne:
      expectBool(body, at: loop.body.offset)
      return Part(.bool, code.existsOne)
    case .filter:
      expectBool(body, at: loop.body.offset)
      return Part(.list(solver.resolved(types[0])), code.filtered)
    case .map, .transformList: return Part(.list(solver.resolved(body.type)), code.mapped)
    case .transformMap:
      let key = loop.names.count == 2 ? types[0] : .dyn
      return Part(.map(solver.resolved(key), solver.resolved(body.type)), code.transformedMap)
    case .transformMapEntry: return Part(solver.resolved(body.type), code.transformedEntries)
    case .sortBy: return sorted(range, by: body, code)
    }
  }

  /// cel-go has an overload for each type of key. If only one fits, even a `dyn` receiver gives a list.
  private mutating func sorted(_ list: Part, by key: Part, _ loop: Loop) -> Part {
    let isBound = solver.resolved(key.type, isFinal: true) != .dyn
    let isOpen = isBound && solver.shape(list.type) == .dyn
    let type = isOpen ? .list(solver.open()) : solver.resolved(list.type)
    return Part(type, loop.sorted(areKeyErrorsFatal: isBound))
  }

  mutating func expectBool(_ part: Part, at offset: Int) {
    if !solver.assign(part.type, to: .bool) {
      report("expected type 'bool' but found '\(text(part.type))'", at: offset)
    }
  }

  /// Returns the types of a comprehension's iteration variables.
  private mutating func elementTypes(
    _ range: ExpressionType, names: Int, at offset: Int
  ) -> [ExpressionType] {
    switch solver.shape(range) {
    case .list(let element): return names == 1 ? [element] : [.int, element]
    case .map(let key, let value): return names == 1 ? [key] : [key, value]
    case .dyn, .parameter: _ = solver.assign(.dyn, to: range)
    default:
      report(
        "expression of type '\(text(range))' cannot be range of a comprehension "
          + "(must be list, map, or dynamic)", at: offset)
    }
    return Array(repeating: .dyn, count: names)
  }

  mutating func bind(_ name: ByteString, _ value: Syntax, _ body: Syntax) -> Part {
    let value = part(value)
    let (result, slot) = with([(name, value.type)]) { compiler, slot in
      (compiler.part(body), slot)
    }
    let (code, body) = (value.code, result.code)
    return Part(result.type) { frame in
      try frame.work(3)
      frame.locals[slot] = try code(&frame)
      return try body(&frame)
    }
  }

  mutating func mapOptional(
    _ target: Syntax, _ name: ByteString, _ body: Syntax, isFlat: Bool, at offset: Int
  ) -> Part {
    let target = part(target)
    var inner = ExpressionType.dyn
    switch solver.shape(target.type) {
    case .optional(let type): inner = type
    case .dyn, .parameter: break
    default: mismatch(isFlat ? ".optFlatMap" : ".optMap", [target], at: offset)
    }
    let (result, slot) = with([(name, inner)]) { compiler, slot in (compiler.part(body), slot) }
    let (code, body) = (target.code, result.code)
    return Part(isFlat ? result.type : .optional(solver.resolved(result.type))) { frame in
      try frame.charge(1)
      guard let value = try Selection.content(of: try code(&frame)) else { return .optional(nil) }
      frame.locals[slot] = value
      let mapped = try body(&frame)
      if !isFlat { return OptionalFunctions.rewrapped(try OptionalFunctions.wrapped(mapped)) }
      guard case .optional = mapped else { throw EvaluationError.noOverload }
      return OptionalFunctions.rewrapped(mapped)
    }
  }
}
