/// The state of one evaluation.
struct Frame {
  /// The variables of macros, each at the place that the compiler gave it.
  var locals: [ExpressionValue]
  /// The variables that the caller gives.
  let inputs: [ExpressionValue?]
  let zones: TimeZoneSource?
  /// Tenths of a unit.
  private var rest: Int
  private let allowance: Int

  init(
    locals: Int, inputs: [ExpressionValue?], zones: TimeZoneSource?, allowance: Int
  ) {
    self.locals = Array(repeating: .null, count: locals)
    self.inputs = inputs
    self.zones = zones
    self.allowance = allowance * 10
    rest = allowance * 10
  }

  /// What was spent, in whole units.
  var cost: Int { (allowance - max(0, rest) + 9) / 10 }

  /// Takes units from the budget, before they are worked for.
  mutating func charge(_ units: Int) throws { try traverse(units.multipliedClamped(by: 10)) }

  /// Takes a tenth of a unit for each character or element that is about to be looked at.
  mutating func traverse(_ count: Int) throws {
    rest = rest.subtractingClamped(count)
    if rest < 0 { throw EvaluationError.overBudget }
  }
}

/// What reading costs beyond the units that Kubernetes counts, so that no step takes long for little.
extension Frame {
  /// Takes what it cost to read a value from somebody's data: bytes are decoded there each time.
  mutating func read(_ value: ExpressionValue) throws -> ExpressionValue {
    switch value {
    case .bytes(let bytes) where bytes.count >= 32: try traverse(bytes.count / 32)
    case .optional(let inner?): _ = try read(inner)
    default: break
    }
    return value
  }

  /// Takes what it costs to look for a key, or to keep it in a map.
  mutating func look(for key: ExpressionValue) throws {
    if case .string(let text) = key { try traverse(Self.lookupCost(text)) }
  }

  /// What a look for a key costs; nothing for one of a usual length.
  static func lookupCost(_ key: String) -> Int { key.utf8.count < 32 ? 0 : key.utf8.count / 4 }

  /// Makes a map of entries.
  mutating func map(_ entries: [MapValue.Entry]) throws -> ExpressionValue {
    for entry in entries { try look(for: entry.key) }
    return try .bounded(MapValue(entries))
  }
}

extension ListValue {
  /// All elements, which somebody's data makes anew each time.
  func elements(_ frame: inout Frame) throws -> [ExpressionValue] {
    guard case .data = storage else { return try elements() }
    try frame.traverse(count / 2)
    let values = try elements()
    for value in values { _ = try frame.read(value) }
    return values
  }
}

extension Int {
  fileprivate func multipliedClamped(by factor: Int) -> Int {
    let (product, overflows) = multipliedReportingOverflow(by: factor)
    return overflows ? .max : product
  }

  fileprivate func subtractingClamped(_ other: Int) -> Int {
    let (difference, overflows) = subtractingReportingOverflow(other)
    return overflows ? -1 : difference
  }
}

/// What a part of an expression does.
typealias Code = @Sendable (inout Frame) throws -> ExpressionValue
