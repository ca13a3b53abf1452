internal import KeelsonPrimitives

/// Evaluates the comprehension macros, which iterate over a list or a map.
struct Loop: Sendable {
  var range: Code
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
        if try filter?(&frame).truth == false { continue }
        if try !step(&frame) { return }
      }
    case .map(let map):
      for index in 0..<map.count {
        try frame.charge(2)
        let entry = try map.entry(at: index)
        _ = try frame.read(entry.value)
        frame.locals[slot] = entry.key
        if names == 2 { frame.locals[slot + 1] = entry.value }
        if try filter?(&frame).truth == false { continue }
        if try !step(&frame) { return }
      }
    default: throw EvaluationError.noOverload
    }
  }

  /// Returns what `step` yields for each element that passes the filter, without the nils.
  private func collect<Item>(_ frame: inout Frame, _ step: (inout Frame) throws -> Item?) throws
    -> [Item]
  {
    var items: [Item] = []
    try run(&frame) { frame in
      if let item = try step(&frame) { items.append(item) }
      return true
    }
    return items
  }

  /// Implements `exists` (search for true) and `all` (search for false). An error is thrown only if the search finds
  /// nothing.
  func search(until wanted: Bool) -> Code {
    { frame in
      var failure: EvaluationError?
      var isFound = false
      try run(&frame) { frame in
        do {
          isFound = try body(&frame).truth == wanted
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
    { frame in .bool(try collect(&frame) { try body(&$0).truth ? true : nil }.count == 1) }
  }

  var filtered: Code {
    { frame in
      .list(ListValue(try collect(&frame) { try body(&$0).truth ? $0.locals[slot] : nil }))
    }
  }

  var mapped: Code {
    { frame in try .bounded(ListValue(collect(&frame, body))) }
  }

  var transformedMap: Code {
    { frame in
      let entries = try collect(&frame) {
        MapValue.Entry(key: $0.locals[slot], value: try body(&$0))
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

      let result = try frame.map(entries)
      guard case .map(let map) = result, map.count == entries.count else {
        throw EvaluationError("insert failed: a key already exists")
      }
      return result
    }
  }

  /// Implements `sortBy`, where the body computes the sort key.
  func sorted(areKeyErrorsFatal: Bool) -> Code {
    { frame in
      var receiver = ExpressionValue.null
      func pairs() throws -> [(key: ExpressionValue, value: ExpressionValue)] {
        receiver = try range(&frame)
        var loop = self
        loop.range = { [receiver] _ in receiver }
        return try loop.collect(&frame) { (key: try body(&$0), value: $0.locals[slot]) }
      }

      let unsorted = try areKeyErrorsFatal ? EvaluationError.fatal(pairs) : pairs()
      guard case .list = receiver else { throw EvaluationError.noOverload }
      return .list(ListValue(try Comparison.sorted(unsorted, &frame)))
    }
  }
}
