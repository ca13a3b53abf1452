internal import KeelsonPrimitives

/// kube-apiserver expands each macro to a loop with an accumulator. The constants here are the costs of the reads,
/// operators and literals that the expansion adds.
extension CostEstimator {
  mutating func comprehension(_ loop: Syntax.Comprehension) -> Term {
    let range = loop.macro == .sortBy ? operand(loop.range) : term(loop.range)
    let (filter, body, element) = with(variables(loop.names, over: range)) { estimator in
      let filter = loop.filter.map { estimator.term($0).cost } ?? 0
      let body = estimator.operand(loop.body)
      return (filter, body, estimator.size(of: estimator.variable(loop.names[0])))
    }
    // The size is taken after the body, which may have changed the range's path.
    let count = size(of: range)
    func cost(once: Estimate, each: Estimate) -> Estimate {
      range.cost + once + count * (filter + body.cost + each)
    }
    func list(each: Estimate, of value: Estimate) -> Term {
      Term(
        cost: cost(once: Self.listCost + 1, each: Self.listCost + each), size: count,
        entries: Entries(isList: true, key: 1, value: value))
    }
    switch loop.macro {
    case .all: return Term(cost: cost(once: 1, each: 3))
    case .exists: return Term(cost: cost(once: 1, each: 4))
    case .existsOne: return Term(cost: cost(once: 2, each: 2))
    case .filter: return list(each: 3, of: element)
    case .map, .transformList: return list(each: 2, of: size(of: body))
    case .transformMap: return Term(cost: cost(once: Self.mapCost + 1, each: 3), size: count)
    case .transformMapEntry: return Term(cost: cost(once: Self.mapCost + 1, each: 2), size: count)
    case .sortBy:
      var sorted = Self.sorting(count, by: body.type)
      sorted.cost += list(each: 2, of: 0).cost + Self.listCost + 2
      return sorted
    }
  }

  /// Returns the iteration variables of a loop.
  private func variables(_ names: [ByteString], over range: Term) -> [(
    name: ByteString, term: Term
  )] {
    var (keyType, valueType) = (ExpressionType.dyn, ExpressionType.dyn)
    var isList = false
    switch range.type {
    case .list(let element): (keyType, valueType, isList) = (.int, element, true)
    case .map(let key, let value): (keyType, valueType) = (key, value)
    default: break
    }
    isList = range.entries?.isList ?? isList
    func key() -> Term {
      let path = range.path.appending(isList ? "@indices" : "@keys")
      return Term(type: keyType, path: path, localSize: range.entries?.key)
    }
    func value() -> Term {
      Term(type: valueType, path: range.path.appending("@values"), localSize: range.entries?.value)
    }
    if names.count == 2 { return [(names[0], key()), (names[1], value())] }
    return [(names[0], isList ? value() : key())]
  }

  /// The expansion of `optMap` and `optFlatMap` evaluates its target twice.
  mutating func mapOptional(_ target: Syntax, _ name: ByteString, _ body: Syntax, isFlat: Bool)
    -> Term
  {
    let target = term(target)
    let body = with([(name, Term())]) { $0.operand(body) }
    let cost = target.cost * 2 + body.cost + Self.listCost + (isFlat ? 2 : 3)
    return Term(cost: cost)
  }
}
