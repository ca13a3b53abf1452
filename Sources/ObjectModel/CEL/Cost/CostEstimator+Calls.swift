internal import KeelsonPrimitives

/// The costs of operators and functions. If operands of type `dyn` leave several overloads, the most expensive counts.
extension CostEstimator {
  func binary(_ name: ByteString, _ left: Term, _ right: Term) -> Term {
    let isDynamic = left.type == .dyn && right.type == .dyn
    let type = left.type == .dyn ? right.type : left.type
    let isText = isDynamic || type == .string || type == .bytes
    let shorter = min(size(of: left), size(of: right))
    var result = Term(cost: 1)
    switch (name, type) {
    case ("_==_", .extended(let name)) where left.type == right.type:
      if name == "kubernetes.NamedFormat" { result.cost = 7 }
      if name == "kubernetes.URL" { result.cost = (right.size ?? 1).traversal }
    case ("_==_", _), ("_!=_", _): result.cost = shorter.traversal
    case ("_<_", _), ("_<=_", _), ("_>_", _), ("_>=_", _):
      if isText { result.cost = max(shorter.traversal, isDynamic ? 1 : 0) }
    case ("@in", _):
      if case .map = right.type { break }
      result.cost = max(size(of: right), right.type == .dyn ? 1 : 0)
    case ("_+_", .list), ("_+_", .string), ("_+_", .bytes), ("_+_", .dyn):
      let size = size(of: left) + size(of: right)
      if isText { result.cost = max(size.traversal, isDynamic ? 1 : 0) }
      result.size = size
      result.sizeMin = left.sizeMin + right.sizeMin
      result.entries = .union(left.entries, right.entries)
    default: break
    }
    result.cost += left.cost + right.cost
    return result
  }

  mutating func call(_ name: ByteString, on target: Syntax?, _ arguments: [Syntax]) -> Term {
    let (name, receiver) = tree.function(name, on: target)
    // The receiver is estimated last, which matters to `AccessPath`.
    var operands = arguments.map { operand($0) }
    if let receiver { operands.insert(operand(receiver), at: 0) }
    var result =
      operands.isEmpty
      ? Term(cost: 1)
      : stringFunction(name, operands) ?? listFunction(name, operands)
        ?? otherFunction(name, operands)
    result.cost = operands.reduce(result.cost) { $0 + $1.cost }
    return result
  }

  private func stringFunction(_ name: ByteString, _ operands: [Term]) -> Term? {
    let text = size(of: operands[0])
    let second = operands.count > 1 ? size(of: operands[1]) : 0
    switch name {
    case ".startsWith", ".endsWith": return Term(cost: second.traversal)
    case ".contains": return Term(cost: text.traversal * second.traversal)
    case ".matches": return Term(cost: (text + 1).traversal * second.scaled(by: 0.25))
    case ".find", ".findAll":
      return Term(cost: (text + 1).traversal * second.scaled(by: 0.25), size: text)
    case ".lowerAscii", ".upperAscii", ".substring", ".trim", "url":
      return Term(cost: text.traversal, size: text, sizeMin: operands[0].sizeMin)
    case ".format": return Term(cost: text.traversal)
    case "strings.quote": return Term(cost: text.traversal, size: text * 2 + 2)
    case ".split":
      let limit = operands.count > 2 ? operands[2].integer : nil
      return Term(
        cost: text.scaled(by: 0.2), size: limit.map { Estimate(UInt64(bitPattern: $0)) } ?? text)
    case ".replace":
      let size = Self.replacing(operands[1].sizeMin, with: size(of: operands[2]), in: text)
      return Term(cost: text.scaled(by: 0.2), size: size)
    default: return nil
    }
  }

  /// Returns the size of a string in which every match, of at least the size `match`, is replaced.
  private static func replacing(
    _ match: Estimate, with replacement: Estimate, in text: Estimate
  ) -> Estimate {
    if match == 0 { return (text + 1) * replacement + text }
    if replacement <= match { return text }
    let matches = text.value / match.value + (text.value % match.value == 0 ? 0 : 1)
    return Estimate(matches) * replacement
  }

  private func listFunction(_ name: ByteString, _ operands: [Term]) -> Term? {
    let count = size(of: operands[0])
    var element: ExpressionType?
    if case .list(let type) = operands[0].type { element = type }
    var elementSize: Estimate {
      let steps = operands[0].path.steps
      return (steps.isEmpty ? nil : size(at: steps + ["@items"])) ?? .unbounded
    }
    func literal(_ index: Int) -> Estimate? { operands[index].integer.map { Estimate($0) } }
    switch name {
    case ".isSorted", ".sum", ".min", ".max", ".indexOf", ".lastIndexOf":
      if element == nil { return Term(cost: count.traversal) }
      let isText = element == .string || element == .bytes
      return Term(cost: count * (isText ? elementSize.traversal + 1 : 1))
    case ".join":
      var joined = element == nil ? 0 : count * elementSize
      if operands.count > 1, count > 0 {
        joined += size(of: operands[1]) * Estimate(count.value - 1)
      }
      return Term(cost: joined.traversal, size: joined)
    case "sets.contains", "sets.intersects", "sets.equivalent":
      let pairs = count * size(of: operands[1])
      return Term(cost: pairs.scaled(by: name == "sets.equivalent" ? 2 : 1) + 1)
    case "lists.range": return Self.newList(literal(0) ?? .unbounded)
    case ".reverse": return Self.newList(count)
    case ".slice":
      return Self.newList(Estimate((literal(2) ?? count).value &- (literal(1) ?? 0).value))
    case ".flatten":
      let depth = operands.count > 1 ? literal(1) ?? .unbounded : 1
      return Self.newList(count, each: Double(depth.value))
    case ".distinct": return Self.newList(count * count, each: 2)
    case ".sort": return Self.sorting(count, by: element ?? .dyn)
    default: return nil
    }
  }

  private static func newList(_ count: Estimate, each cost: Double = 1) -> Term {
    Term(cost: count.scaled(by: cost) + listCost + 1, size: count)
  }

  static func sorting(_ count: Estimate, by key: ExpressionType) -> Term {
    newList(count * count, each: [.string, .bytes, .dyn].contains(key) ? 2.1 : 2)
  }

  private func otherFunction(_ name: ByteString, _ operands: [Term]) -> Term {
    let last = operands[operands.count - 1]
    let size = size(of: last)
    // A conversion of `dyn` also has overloads that cost 1.
    let conversion = max(size.traversal, last.type == .dyn ? 1 : 0)
    let parsing = last.type == .string || last.type == .dyn ? size.traversal : 0
    switch (name, last.type) {
    case ("dyn", _):
      return Term(cost: 1, size: last.size, sizeMin: last.sizeMin, entries: last.entries)
    case ("bytes", .string), ("bytes", .dyn): return Term(cost: conversion, size: size * 4)
    case ("string", .bytes), ("string", .dyn): return Term(cost: conversion, size: size)
    case ("ip", _), ("isIP", _), ("cidr", _), ("isCIDR", _), ("quantity", _), ("isQuantity", _),
      ("semver", _), ("isSemver", _):
      return Term(cost: self.size(of: operands[0]).traversal)
    case ("ip.isCanonical", _): return Term(cost: size.scaled(by: 0.2))
    case (".containsIP", _): return Term(cost: parsing + 4)
    case (".containsCIDR", _): return Term(cost: parsing + 7)
    case (".validate", _): return Term(cost: size.traversal.scaled(by: 32))
    default: return Term(cost: 1)
    }
  }
}
