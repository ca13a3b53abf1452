/// Evaluates the comprehension macros, which iterate over a list or a map.
struct Loop: Sendable {
  let range: Code
  /// The number of iteration variables. One binds a list's element or a map's key. Two bind the index or key, and the
  /// value.
  let names: Int
  let slot: Int
  let filter: Code?
  let body: Code

  /// Binds each element that passes the filter and calls `step`, until `step` returns false.
  private func run(
    _ frame: inout Frame, _ step: (inout Frame) throws -> Bool
  ) throws {
    switch try range(&frame) {
    case .list(let list):
      for index in 0..<list.count {
        try frame.charge(2)
        let value = try frame.read(list.element(at: index))
        if names == 2 { frame.locals[slot] = .int(Int64(index)) }
        frame.locals[slot + names - 1] = value
        if try !passesFilter(&frame) { continue }
        if try !step(&frame) { return }
      }
    case .map(let map):
      for index in 0..<map.count {
        try frame.charge(2)
        let entry = try map.entry(at: index)
        _ = try frame.read(entry.value)
        frame.locals[slot] = entry.key
        if names == 2 { frame.locals[slot + 1] = entry.value }
        if try !passesFilter(&frame) { continue }
        if try !step(&frame) { return }
      }
    default: throw EvaluationError.noOverload
    }
  }

  private func passesFilter(_ frame: inout Frame) throws -> Bool {
    try filter.map { try Self.boolValue(try $0(&frame)) } ?? true
  }

  private static func boolValue(_ value: ExpressionValue) throws -> Bool {
    guard case .bool(let boolValue) = value else { throw EvaluationError.noOverload }
    return boolValue
  }

  /// Implements `exists` (search for true) and `all` (search for false). An error is thrown only if the search finds
  /// nothing.
  func search(until wanted: Bool) -> Code {
    { frame in
      var failure: EvaluationError?
      var isFound = false
      try run(&frame) { frame in
        do {
          isFound = try Self.boolValue(try body(&frame)) == wanted
        } catch {
          failure = try Operators.absorbed(error, after: failure)
        }
        return !isFound
      }
      if !isFound, let failure { throw failure }
      return .bool(isFound == wanted)
    }
  }

  var existsOne: Code {
    { frame in
      var count = 0
      try run(&frame) { frame in
        if try Self.boolValue(try body(&frame)) { count += 1 }
        return true
      }
      return .bool(count == 1)
    }
  }

  var filtered: Code {
    { frame in
      var values: [ExpressionValue] = []
      try run(&frame) { frame in
        if try Self.boolValue(try body(&frame)) { values.append(frame.locals[slot]) }
        return true
      }
      return .list(ListValue(values))
    }
  }

  var mapped: Code {
    { frame in
      var values: [ExpressionValue] = []
      try run(&frame) { frame in
        values.append(try body(&frame))
        return true
      }
      return try .bounded(ListValue(values))
    }
  }

  var transformedMap: Code {
    { frame in
      var entries: [MapValue.Entry] = []
      try run(&frame) { frame in
        let value = try body(&frame)
        entries.append(MapValue.Entry(key: frame.locals[slot], value: value))
        return true
      }
      return try frame.map(entries)
    }
  }

  var transformedEntries: Code {
    { frame in
      var entries: [MapValue.Entry] = []
      try run(&frame) { frame in
        guard case .map(let map) = try body(&frame) else { throw EvaluationError.noOverload }
        try frame.traverse(map.count)
        entries += try map.entries()
        return true
      }
      return try frame.map(entries)
    }
  }

  /// Implements `sortBy`, where the body computes the sort key.
  var sorted: Code {
    { frame in
      var pairs: [(key: ExpressionValue, value: ExpressionValue)] = []
      try run(&frame) { frame in
        let key = try body(&frame)
        pairs.append((key, frame.locals[slot]))
        return true
      }
      return .list(ListValue(try Comparison.sorted(pairs, &frame)))
    }
  }
}
