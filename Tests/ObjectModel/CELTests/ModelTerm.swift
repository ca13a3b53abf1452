import KeelsonPrimitives

/// An expression with a reference evaluator that follows the language definition directly.
indirect enum ModelTerm {
  case int(Int64)
  case bool(Bool)
  case text(ByteString)
  case list([ModelTerm])
  case variable(ByteString)
  case arithmetic(ByteString, ModelTerm, ModelTerm)
  case comparison(ByteString, ModelTerm, ModelTerm)
  case and(ModelTerm, ModelTerm)
  case or(ModelTerm, ModelTerm)
  case not(ModelTerm)
  case choice(ModelTerm, ModelTerm, ModelTerm)
  case size(ModelTerm)
  case join(ModelTerm, ModelTerm)
  case element(ModelTerm, ModelTerm)
  case contains(ModelTerm, ModelTerm)
  case macro(ByteString, ModelTerm, name: ByteString, ModelTerm)

  /// The expression in CEL syntax.
  var source: ByteString {
    switch self {
    case .int(let number): number < 0 ? "(\(number))" : "\(number)"
    case .bool(let boolValue): "\(boolValue)"
    case .text(let text): "'\(text)'"
    // `[]` has no element type, and is not evaluated as the right operand of `in`.
    case .list(let elements) where elements.isEmpty: "lists.range(0)"
    case .list(let elements): "[\(elements.map(\.source).joined(separator: ", "))]"
    case .variable(let name): name
    case .arithmetic(let name, let left, let right), .comparison(let name, let left, let right):
      "(\(left.source) \(name) \(right.source))"
    case .and(let left, let right): "(\(left.source) && \(right.source))"
    case .or(let left, let right): "(\(left.source) || \(right.source))"
    case .not(let term): "!\(term.source)"
    case .choice(let condition, let first, let second):
      "(\(condition.source) ? \(first.source) : \(second.source))"
    case .size(let term): "size(\(term.source))"
    case .join(let left, let right): "(\(left.source) + \(right.source))"
    case .element(let list, let index): "\(list.source)[\(index.source)]"
    case .contains(let element, let list): "(\(element.source) in \(list.source))"
    case .macro(let macro, let list, let name, let body):
      "\(list.source).\(macro)(\(name), \(body.source))"
    }
  }

  enum Value: Equatable {
    case int(Int64)
    case bool(Bool)
    case text(ByteString)
    case list([Value])

    var described: ByteString {
      switch self {
      case .int(let number): "\(number)"
      case .bool(let boolValue): "\(boolValue)"
      case .text(let text): "'\(text)'"
      case .list(let elements): "[\(elements.map(\.described).joined(separator: ", "))]"
      }
    }
  }

  /// Nil for an error.
  func value(_ variables: [ByteString: Value] = [:]) -> Value? {
    switch self {
    case .int(let number): return .int(number)
    case .bool(let boolValue): return .bool(boolValue)
    case .text(let text): return .text(text)
    case .variable(let name): return variables[name]
    case .list(let elements): return Self.all(elements.map { $0.value(variables) }).map(Value.list)
    case .arithmetic(let name, let left, let right):
      guard case .int(let left)? = left.value(variables),
        case .int(let right)? = right.value(variables)
      else { return nil }
      return Self.number(name, Int128(left), Int128(right)).flatMap { Int64(exactly: $0) }.map(
        Value.int)
    case .comparison(let name, let left, let right):
      guard let left = left.value(variables), let right = right.value(variables) else { return nil }
      return .bool(Self.holds(name, left, right))
    case .and(let left, let right):
      return Self.decide([left.value(variables), right.value(variables)], by: false)
    case .or(let left, let right):
      return Self.decide([left.value(variables), right.value(variables)], by: true)
    case .not(let term):
      guard case .bool(let boolValue)? = term.value(variables) else { return nil }
      return .bool(!boolValue)
    case .choice(let condition, let first, let second):
      guard case .bool(let boolValue)? = condition.value(variables) else { return nil }
      return (boolValue ? first : second).value(variables)
    case .size(let term):
      switch term.value(variables) {
      case .text(let text)?: return .int(Int64(text.count))
      case .list(let list)?: return .int(Int64(list.count))
      default: return nil
      }
    case .join(let left, let right):
      switch (left.value(variables), right.value(variables)) {
      case (.text(let left)?, .text(let right)?): return .text(left + right)
      case (.list(let left)?, .list(let right)?): return .list(left + right)
      default: return nil
      }
    case .element(let list, let index):
      guard case .list(let list)? = list.value(variables),
        case .int(let index)? = index.value(variables),
        index >= 0, index < list.count
      else { return nil }
      return list[Int(index)]
    case .contains(let element, let list):
      guard let element = element.value(variables), case .list(let list)? = list.value(variables)
      else { return nil }
      return .bool(list.contains(element))
    case .macro(let macro, let list, let name, let body):
      guard case .list(let list)? = list.value(variables) else { return nil }
      let results = list.map { element in
        body.value(variables.merging([name: element]) { $1 })
      }
      return Self.macro(macro, list, results)
    }
  }

  private static func all(_ values: [Value?]) -> [Value]? {
    values.contains { $0 == nil } ? nil : values.compactMap { $0 }
  }

  /// Returns the short-circuiting value if present, and otherwise an error if there is one.
  private static func decide(_ values: [Value?], by boolValue: Bool) -> Value? {
    if values.contains(.bool(boolValue)) { return .bool(boolValue) }
    return values.contains(nil) ? nil : .bool(!boolValue)
  }

  private static func macro(_ name: ByteString, _ list: [Value], _ results: [Value?]) -> Value? {
    switch name {
    case "all": return decide(results, by: false)
    case "exists": return decide(results, by: true)
    default: break
    }
    guard let results = all(results) else { return nil }
    let kept = zip(list, results).filter { $1 == .bool(true) }.map(\.0)
    switch name {
    case "map": return .list(results)
    case "filter": return .list(kept)
    default: return .bool(kept.count == 1)
    }
  }

  private static func number(_ name: ByteString, _ left: Int128, _ right: Int128) -> Int128? {
    switch name {
    case "+": left + right
    case "-": left - right
    case "*": left * right
    case "/": right == 0 ? nil : left / right
    // For the minimum integer, the remainder overflows whenever the quotient does.
    default: right == 0 || (right == -1 && left == Int128(Int64.min)) ? nil : left % right
    }
  }

  private static func holds(_ name: ByteString, _ left: Value, _ right: Value) -> Bool {
    if name == "==" { return left == right }
    if name == "!=" { return left != right }
    let order: Int
    switch (left, right) {
    case (.int(let left), .int(let right)): order = left < right ? -1 : left > right ? 1 : 0
    case (.text(let left), .text(let right)):
      let (left, right) = (Array(left.utf8), Array(right.utf8))
      order = left == right ? 0 : left.lexicographicallyPrecedes(right) ? -1 : 1
    default: return false
    }
    switch name {
    case "<": return order < 0
    case "<=": return order <= 0
    case ">": return order > 0
    default: return order >= 0
    }
  }
}
