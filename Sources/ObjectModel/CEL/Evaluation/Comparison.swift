internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Equality and ordering of CEL values.
///
/// Source: https://github.com/google/cel-spec/blob/master/doc/langdef.md, "Equality" and "Ordering". Numbers compare by
/// value across their types. Comparing other values of different types for equality yields false, not an error.
enum Comparison {
  /// Evaluates `==`. The types that Kubernetes implements itself fail if the right operand has another type.
  static func equals(
    _ left: ExpressionValue, _ right: ExpressionValue, _ frame: inout Frame
  ) throws -> Bool {
    if try areEqual(left, right, &frame) { return true }
    if case .null = right { return false }
    guard canCompare(left, with: right) else { throw EvaluationError.noOverload }
    return false
  }

  /// Returns whether two unequal values are merely unequal, and not an error.
  static func canCompare(_ left: ExpressionValue, with right: ExpressionValue) -> Bool {
    switch (left, right) {
    case (.optional(let left?), .optional(let right?)): canCompare(left, with: right)
    case (.extended(.lost), _): false
    case (.extended(.quantity), .extended(.quantity(let right))): !right.isSum
    case (.extended, _): left.typeName == right.typeName
    default: !left.hasSchema || left.typeName == right.typeName
    }
  }

  static func areEqual(
    _ left: ExpressionValue, _ right: ExpressionValue, _ frame: inout Frame
  ) throws -> Bool {
    switch (left, right) {
    case (.null, .null): return true
    case (.bool(let left), .bool(let right)): return left == right
    case (.string(let left), .string(let right)):
      guard left.utf8.count == right.utf8.count else { return false }
      try frame.traverse(left.utf8.count)
      return left == right
    case (.bytes(let left), .bytes(let right)):
      try frame.traverse(min(left.count, right.count))
      return left == right
    case (.timestamp(let left, _), .timestamp(let right, _)): return left == right
    case (.duration(let left), .duration(let right)): return left == right
    case (.type(let left), .type(let right)): return left == right
    case (.list(let left), .list(let right)): return try areEqual(left, right, &frame)
    case (.map(let left), .map(let right)): return try areEqual(left, right, &frame)
    case (.optional(let left), .optional(let right)):
      guard let left, let right else { return left == nil && right == nil }
      guard WorkBudget.descend() else { throw EvaluationError.overBudget }
      defer { WorkBudget.ascend() }
      return try areEqual(left, right, &frame)
    case (.extended(let left), .extended(let right)):
      try frame.traverse(min(left.partCount, right.partCount))
      return left.isEqual(to: right)
    default: return number(left, right) == .some(0)
    }
  }

  private static func areEqual(
    _ left: ListValue, _ right: ListValue, _ frame: inout Frame
  ) throws -> Bool {
    if left.count != right.count { return false }
    guard WorkBudget.descend() else { throw EvaluationError.overBudget }
    defer { WorkBudget.ascend() }
    if left.identity != .position { return try ElementSet(left, &frame).isEqual(to: right, &frame) }
    if right.identity != .position {
      return try ElementSet(right, &frame).isEqual(to: left, &frame)
    }
    for index in 0..<left.count {
      try frame.traverse(1)
      let own = try left.element(at: index)
      let other = try right.element(at: index)
      if try differ(own, other, hasSchema: left.hasSchema, &frame) { return false }
    }
    return true
  }

  /// Compares the elements of two lists or maps. Those of cel-go ignore a comparison that fails.
  private static func differ(
    _ left: ExpressionValue, _ right: ExpressionValue, hasSchema: Bool, _ frame: inout Frame
  ) throws -> Bool {
    if try areEqual(left, right, &frame) { return false }
    if case .null = right { return true }
    return hasSchema || canCompare(left, with: right)
  }

  private static func areEqual(
    _ left: MapValue, _ right: MapValue, _ frame: inout Frame
  ) throws -> Bool {
    if left.count != right.count { return false }
    guard WorkBudget.descend() else { throw EvaluationError.overBudget }
    defer { WorkBudget.ascend() }
    for index in 0..<left.count {
      try frame.traverse(1)
      let entry = try left.entry(at: index)
      if case .string(let key) = entry.key { try frame.work(Frame.lookupCost(key)) }
      guard let other = try right.counterpart(ofEntry: index, withKey: entry.key, in: left),
        try !differ(entry.value, other, hasSchema: left.hasSchema, &frame)
      else { return false }
    }
    return true
  }

  /// Compares two values. Returns a negative number, zero or a positive number.
  static func order(
    _ left: ExpressionValue, _ right: ExpressionValue, _ frame: inout Frame
  ) throws -> Int {
    switch (left, right) {
    case (.bool(let left), .bool(let right)): return (left ? 1 : 0) - (right ? 1 : 0)
    case (.string(let left), .string(let right)):
      try frame.traverse(min(left.utf8.count, right.utf8.count))
      return order(left, right)
    case (.bytes(let left), .bytes(let right)):
      try frame.traverse(min(left.count, right.count))
      return left == right ? 0 : left.lexicographicallyPrecedes(right) ? -1 : 1
    case (.timestamp(let left, _), .timestamp(let right, _)):
      return order(left.seconds, right.seconds, then: order(left.nanoseconds, right.nanoseconds))
    case (.duration(let left), .duration(let right)): return order(left, right)
    default:
      guard let order = number(left, right) else { throw EvaluationError.noOverload }
      guard let order else { throw EvaluationError("NaN values cannot be ordered") }
      return order
    }
  }

  /// Like `order`, but returns nil for values that have no order between them. Kubernetes' list functions skip these.
  static func partialOrder(
    _ left: ExpressionValue, _ right: ExpressionValue, _ frame: inout Frame
  ) throws -> Int? {
    switch (left, right) {
    case (_, .null), (_, .list), (_, .map), (_, .type), (_, .optional), (_, .extended):
      throw EvaluationError.noOverload
    case (.double, _), (_, .double), (.int, _), (.uint, _): return number(left, right) ?? nil
    default: return left.typeName == right.typeName ? try order(left, right, &frame) : nil
    }
  }

  private static func order<Number: Comparable>(
    _ left: Number, _ right: Number, then next: Int = 0
  ) -> Int {
    left < right ? -1 : left > right ? 1 : next
  }

  /// Compares two numbers. The outer optional is nil if an operand is not a number, and the inner one if an operand is
  /// NaN.
  private static func number(_ left: ExpressionValue, _ right: ExpressionValue) -> Int?? {
    switch (left, right) {
    case (.int(let left), .int(let right)): return .some(order(left, right))
    case (.uint(let left), .uint(let right)): return .some(order(left, right))
    case (.int(let left), .uint(let right)):
      return .some(left < 0 ? -1 : order(UInt64(left), right))
    case (.uint, .int): return number(right, left).map { $0.map { -$0 } }
    default:
      guard let left = double(left), let right = double(right) else { return nil }
      return .some(left.isNaN || right.isNaN ? nil : order(left, right))
    }
  }

  static func double(_ value: ExpressionValue) -> Double? {
    switch value {
    case .double(let number): number
    case .int(let number): Double(number)
    case .uint(let number): Double(number)
    default: nil
    }
  }

  /// Sorts values by their keys. The sort is stable.
  static func sorted(
    _ pairs: [(key: ExpressionValue, value: ExpressionValue)], _ frame: inout Frame
  ) throws -> [ExpressionValue] {
    try frame.charge(pairs.count)
    if let first = pairs.first?.key {
      guard pairs.allSatisfy({ $0.key.typeName == first.typeName }) else {
        throw EvaluationError("list elements must have the same type")
      }
      // Even a single key must be of a type that has an order.
      _ = try partialOrder(first, first, &frame)
    }

    var pairs = pairs
    try pairs.sort {
      try frame.traverse(1)
      return try order($0.key, $1.key, &frame) < 0
    }
    return pairs.map(\.value)
  }
}

extension ExtendedValue {
  /// The cost of comparing the value, in characters or components.
  fileprivate var partCount: Int {
    switch self {
    case .url(let url): url.byteCount
    case .version(let version): version.partCount
    default: 1
    }
  }

  func isEqual(to other: ExtendedValue) -> Bool {
    switch (self, other) {
    case (.address(let left), .address(let right)): left.unmapped == right.unmapped
    case (.range(let left), .range(let right)): left.unmapped == right.unmapped
    case (.url(let left), .url(let right)): left == right
    case (.quantity(let left), .quantity(let right)):
      !right.isSum && left.billionths == right.billionths
    case (.version(let left), .version(let right)): left.compare(to: right) == 0
    case (.format(let left), .format(let right)): left == right
    default: false
    }
  }
}
