internal import KeelsonPrimitives

/// The CEL functions for lists.
///
/// Source: "Kubernetes list library" in https://kubernetes.io/docs/reference/using-api/cel, and
/// https://pkg.go.dev/github.com/google/cel-go/ext#Lists.
enum ListFunctions {
  private static let ordered = [
    "int", "uint", "double", "bool", "duration", "timestamp", "string", "bytes",
  ]

  static let all: [Function] = orders + sums + others

  private static let orders: [Function] = ordered.flatMap { (type: ByteString) -> [Function] in
    [
      Function("(list(\(type))).isSorted() -> bool", isSorted),
      Function("(list(\(type))).min() -> \(type)") { try extreme($0, isGreatest: false, &$1) },
      Function("(list(\(type))).max() -> \(type)") { try extreme($0, isGreatest: true, &$1) },
      Function("(list(\(type))).sort() -> list(\(type))", isGuarded: false) { values, frame in
        let elements = try values.list(0).elements(&frame)
        return .list(ListValue(try Comparison.sorted(elements.map { ($0, $0) }, &frame)))
      },
    ]
  }

  private static let sums: [Function] = [.int(0), .uint(0), .double(0), .duration(0)].map {
    (zero: ExpressionValue) -> Function in
    let type = if case .duration = zero { "duration" } else { zero.typeName }
    return Function("(list(\(type))).sum() -> \(type)") { values, frame in
      let elements = try values.list(0).elements(&frame)
      try frame.charge(elements.count)
      return try elements.reduce(zero) { try Operators.add($0, $1, &frame) }
    }
  }

  private static let others: [Function] =
    [
      Function("(list(A)).indexOf(A) -> int") { values, frame in
        let list = try values.list(0)
        return try findIndex(of: values[1], in: list, 0..<list.count, &frame)
      },
      Function("(list(A)).lastIndexOf(A) -> int") { values, frame in
        let list = try values.list(0)
        return try findIndex(of: values[1], in: list, (0..<list.count).reversed(), &frame)
      },
      Function("(list(A)).slice(int, int) -> list(A)", slice),
      Function("(list(list(A))).flatten() -> list(A)", isGuarded: false) { values, frame in
        .list(ListValue(try flattened(values.list(0), depth: 1, &frame)))
      },
      Function("(list(dyn)).flatten(int) -> list(dyn)") { values, frame in
        let depth = try values.int(1)
        guard depth >= 0 else { throw EvaluationError("level must be non-negative") }
        return .list(ListValue(try flattened(values.list(0), depth: depth, &frame)))
      },
      Function("(list(A)).reverse() -> list(A)") { values, frame in
        let list = try values.list(0)
        try frame.traverse(list.count)
        return .list(ListValue(try list.elements(&frame).reversed()))
      },
      Function("(list(A)).distinct() -> list(A)", distinct),
      Function("(list(A)).first() -> optional(A)") { values, _ in
        let list = try values.list(0)
        return list.isEmpty
          ? .optional(nil) : try OptionalFunctions.wrapped(list.element(at: 0))
      },
      Function("(list(A)).last() -> optional(A)") { values, _ in
        let list = try values.list(0)
        return list.isEmpty
          ? .optional(nil) : try OptionalFunctions.wrapped(list.element(at: list.count - 1))
      },
      Function("lists.range(int) -> list(int)") { values, frame in
        let count = Int(clamping: max(0, try values.int(0)))
        try frame.charge(count)
        return .list(ListValue((0..<count).map { .int(Int64($0)) }))
      },
    ]

  private static func isSorted(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    let elements = try values.list(0).elements(&frame)
    try frame.charge(elements.count)
    for (first, second) in zip(elements, elements.dropFirst()) {
      if let order = try Comparison.partialOrder(first, second, &frame), order > 0 {
        return .bool(false)
      }
    }
    return .bool(true)
  }

  private static func extreme(
    _ values: [ExpressionValue], isGreatest: Bool, _ frame: inout Frame
  ) throws -> ExpressionValue {
    let elements = try values.list(0).elements(&frame)
    try frame.charge(elements.count)
    guard var best = elements.first else {
      throw EvaluationError("\(isGreatest ? "max" : "min") called on empty list")
    }
    for element in elements.dropFirst() {
      if let order = try Comparison.partialOrder(best, element, &frame),
        isGreatest ? order < 0 : order > 0
      {
        best = element
      }
    }
    return best
  }

  private static func findIndex(
    of value: ExpressionValue, in list: ListValue, _ positions: some Sequence<Int>,
    _ frame: inout Frame
  ) throws -> ExpressionValue {
    for position in positions {
      try frame.charge(1)
      if try Comparison.areEqual(list.element(at: position), value, &frame) {
        return .int(Int64(position))
      }
    }
    return .int(-1)
  }

  private static func slice(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    let (list, start, end) = (try values.list(0), try values.int(1), try values.int(2))
    guard start >= 0, start <= end, end <= list.count else {
      throw EvaluationError("cannot slice(\(start), \(end)), list has \(list.count) elements")
    }
    try frame.traverse(Int(end - start))
    var part: [ExpressionValue] = []
    for index in Int(start)..<Int(end) { part.append(try frame.read(list.element(at: index))) }
    return .list(ListValue(part))
  }

  private static func flattened(
    _ list: ListValue, depth: Int64, _ frame: inout Frame
  ) throws -> [ExpressionValue] {
    var flat: [ExpressionValue] = []
    for element in try list.elements(&frame) {
      try frame.traverse(1)
      if depth > 0, case .list(let inner) = element {
        flat += try flattened(inner, depth: depth - 1, &frame)
      } else {
        flat.append(element)
      }
    }
    return flat
  }

  private static func distinct(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    var kept: [ExpressionValue] = []
    for element in try values.list(0).elements(&frame) {
      if try !SetFunctions.contains(kept, element, &frame) { kept.append(element) }
    }
    return .list(ListValue(kept))
  }
}
