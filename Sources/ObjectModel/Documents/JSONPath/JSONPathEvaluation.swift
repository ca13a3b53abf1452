internal import KeelsonPrimitives

struct JSONPathEvaluation {

  /// The maximum nesting depth of `range` blocks.
  private static let depthMax = 64

  /// Charges for visiting values, which `..`, unions and `range` multiply.
  private func visit(_ count: Int) throws(SelectionError) {
    guard WorkBudget.spend(steps: 7 * count) else { throw SelectionError("too many values") }
  }

  /// Returns the results of each node, with `range` blocks unrolled.
  func find(_ nodes: [JSONPathNode], in value: Value) throws(SelectionError) -> [[Value]] {
    var found: [[Value]] = []
    _ = try find(nodes[...], in: value, depth: 0, into: &found)
    return found
  }

  /// Evaluates nodes up to the `{end}` that closes the current range, and returns its index, or `nodes.endIndex`.
  /// - Parameter value: nil inside an empty `range`, whose nodes are skipped.
  private func find(
    _ nodes: ArraySlice<JSONPathNode>, in value: Value?, depth: Int, into found: inout [[Value]]
  ) throws(SelectionError) -> Int {
    guard depth <= Self.depthMax else { throw SelectionError("ranges are nested too deeply") }
    var index = nodes.startIndex
    while index < nodes.endIndex {
      let node = nodes[index]
      if Self.names(node, .end) {
        guard depth > 0 else { throw SelectionError("not in range, nothing to end") }
        return index
      }
      let results = try walk([node], from: value.map { [$0] } ?? [])
      guard Self.names(node, .range) else {
        found.append(results)
        index += 1
        continue
      }
      var end = nodes.endIndex
      let body = nodes[(index + 1)...]
      if results.isEmpty {
        var nothing: [[Value]] = []
        end = try find(body, in: nil, depth: depth + 1, into: &nothing)
      }
      for result in results {
        end = try find(body, in: result, depth: depth + 1, into: &found)
      }
      index = end + 1
    }
    return nodes.endIndex
  }

  private static func names(_ node: JSONPathNode, _ mark: JSONPathNode) -> Bool {
    if case .list(let nodes) = node { nodes.contains(mark) } else { false }
  }

  private func walk(
    _ nodes: [JSONPathNode], from values: [Value]
  ) throws(SelectionError) -> [Value] {
    var values = values
    for node in nodes {
      try visit(values.count + 1)
      values = try step(node, from: values)
    }
    return values
  }

  private func step(
    _ node: JSONPathNode, from values: [Value]
  ) throws(SelectionError) -> [Value] {
    switch node {
    case .text(let text): return [.string(text)]
    case .list(let nodes): return try walk(nodes, from: values)
    case .field(let name): return values.compactMap { $0[name] }
    case .wildcard:
      try visit(values.reduce(0) { $0 + ($1.elements?.count ?? $1.object?.count ?? 0) })
      return values.flatMap(Self.children)
    case .descent:
      var all: [Value] = []
      for value in values { try descend(value, into: &all) }
      return all
    case .slice(let slice):
      var all: [Value] = []
      for value in values where value != .null {
        let part = try Self.slice(slice, of: value)
        try visit(part.count)
        all += part
      }
      return all
    case .union(let paths):
      var all: [Value] = []
      for path in paths { all += try walk(path, from: values) }
      return all
    case .filter(let left, let operation, let right):
      return try filter(values, left, operation, right)
    case .integer(let number): return values.map { _ in .integer(number) }
    case .number(let number): return values.map { _ in .number(number) }
    case .bool(let boolValue): return values.map { _ in .bool(boolValue) }
    case .range, .end: return values
    case .unknown(let word): throw SelectionError("unrecognized identifier \(word)")
    }
  }

  private static func children(of value: Value) -> [Value] {
    switch value {
    case .array(let elements): elements
    case .object(let object): object.members.map(\.value)
    default: []
    }
  }

  /// Collects the value and its descendants for `..`. Only non-empty strings, arrays and objects are included.
  private func descend(_ value: Value, into all: inout [Value]) throws(SelectionError) {
    try visit(1)
    if case .string(let text) = value {
      if !text.isEmpty { all.append(value) }
      return
    }
    let children = Self.children(of: value)
    if children.isEmpty { return }
    all.append(value)
    for child in children { try descend(child, into: &all) }
  }

  private static func slice(
    _ slice: JSONPathSlice, of value: Value
  ) throws(SelectionError) -> [Value] {
    guard case .array(let elements) = value else {
      throw SelectionError("\(value.isNull ? "nil" : GoText.type(of: value)) is not array or slice")
    }
    let count = elements.count
    var start = slice.start
    if start < 0 { start &+= count }
    var end = slice.end ?? count
    if end < 0 || (end == 0 && slice.isIndex) { end &+= count }
    if start == end { return [] }
    guard (0..<count).contains(start) else {
      throw SelectionError("array index out of bounds: index \(start), length \(count)")
    }
    guard (0...count).contains(end) else {
      throw SelectionError("array index out of bounds: index \(end - 1), length \(count)")
    }
    guard start <= end else {
      throw SelectionError("starting index \(start) is greater than ending index \(end)")
    }
    guard let step = slice.step else { return Array(elements[start..<end]) }
    guard step > 0 else { throw SelectionError("step must be > 0") }
    return stride(from: start, to: end, by: step).map { elements[$0] }
  }

  private func filter(
    _ values: [Value], _ left: [JSONPathNode], _ operation: ByteString, _ right: [JSONPathNode]
  ) throws(SelectionError) -> [Value] {
    var found: [Value] = []
    for value in values {
      guard case .array(let elements) = value else {
        throw SelectionError("\(GoText.text(value)) is not array or slice and cannot be filtered")
      }
      try visit(elements.count)
      for element in elements {
        if operation == "exists" {
          // In an existence test, an error means that the path does not exist.
          if let lefts = try? walk(left, from: [element]), !lefts.isEmpty { found.append(element) }
          continue
        }
        let lefts = try walk(left, from: [element])
        if lefts.isEmpty { continue }
        let rights = try walk(right, from: [element])
        if rights.isEmpty { continue }
        guard lefts.count == 1, rights.count == 1 else {
          throw SelectionError("can only compare one element at a time")
        }
        if try Self.holds(lefts[0], operation, rights[0]) { found.append(element) }
      }
    }
    return found
  }

  private static func holds(
    _ left: Value, _ operation: ByteString, _ right: Value
  ) throws(SelectionError) -> Bool {
    guard ["==", "!=", "<", "<=", ">", ">="].contains(operation) else {
      throw SelectionError("unrecognized filter operator \(operation)")
    }
    let order: (isLess: Bool, isEqual: Bool)
    switch (left, right) {
    case (.integer(let left), .integer(let right)): order = (left < right, left == right)
    case (.number(let left), .number(let right)): order = (left < right, left == right)
    case (.string(let left), .string(let right)):
      order = (left < right, left == right)
    case (.bool(let left), .bool(let right)):
      guard operation == "==" || operation == "!=" else {
        throw SelectionError("invalid type for comparison")
      }
      order = (false, left == right)
    case (.null, _), (.array, _), (.object, _), (_, .null), (_, .array), (_, .object):
      throw SelectionError("invalid type for comparison")
    default: throw SelectionError("incompatible types for comparison")
    }
    return switch operation {
    case "==": order.isEqual
    case "!=": !order.isEqual
    case "<": order.isLess
    case "<=": order.isLess || order.isEqual
    case ">": !order.isLess && !order.isEqual
    default: !order.isLess
    }
  }
}
