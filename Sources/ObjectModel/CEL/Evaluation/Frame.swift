internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The state of one evaluation of an expression: its variables and its remaining cost budget.
struct Frame {
  /// The variables that macros bind, indexed by their compiler-assigned slots.
  var locals: [ExpressionValue]
  /// The values of the declared variables.
  let inputs: [ExpressionValue?]
  let zones: TimeZoneSource?
  /// The remaining budget, in tenths of a cost unit.
  private var rest: Int
  private let allowance: Int
  /// The steps that have not been charged to the request's `WorkBudget` yet.
  private var unsettledSteps = 0

  init(
    locals: Int, inputs: [ExpressionValue?], zones: TimeZoneSource?, allowance: Int
  ) {
    self.locals = Array(repeating: .null, count: locals)
    self.inputs = inputs
    self.zones = zones
    self.allowance = allowance * 10
    rest = allowance * 10
  }

  /// The cost so far, rounded up to whole units.
  var cost: Int { (allowance - max(0, rest) + 9) / 10 }

  /// Charges cost units. Call it before doing the work.
  mutating func charge(_ units: Int) throws { try traverse(units.multipliedClamped(by: 10)) }

  /// Charges 0.1 units for each character or element that is about to be traversed.
  mutating func traverse(_ count: Int) throws {
    try deduct(count)
    try work(count)
  }

  /// Charges cost units that Kubernetes sets far above the work, in order to limit a call's use.
  mutating func charge(nominal units: Int) throws { try deduct(units * 10) }

  private mutating func deduct(_ tenths: Int) throws {
    rest = rest.subtractingClamped(tenths)
    if rest < 0 { throw EvaluationError.overBudget }
  }

  /// Charges only the request, for work that has no cost in Kubernetes.
  mutating func work(_ steps: Int) throws {
    unsettledSteps += steps
    if unsettledSteps > 1_000, !settle() { throw EvaluationError.overBudget }
  }

  /// Charges the work so far to the request, and returns whether evaluation may continue.
  mutating func settle() -> Bool {
    defer { unsettledSteps = 0 }
    return WorkBudget.spend(steps: unsettledSteps)
  }
}

/// Costs that Kubernetes does not charge. They make the budget bound the CPU time of slow operations.
extension Frame {
  /// Charges for reading a value from input data, where bytes are decoded from base64 on every access.
  mutating func read(_ value: ExpressionValue) throws -> ExpressionValue {
    switch value {
    case .bytes(let bytes) where bytes.count >= 32: try traverse(bytes.count / 32)
    case .optional(let inner?): _ = try read(inner)
    default: break
    }
    return value
  }

  /// Charges for hashing a map key.
  mutating func look(for key: ExpressionValue) throws {
    if case .string(let text) = key { try traverse(Self.lookupCost(text)) }
  }

  /// Returns the cost of hashing a key, in tenths of a unit. Keys shorter than 32 bytes are free.
  static func lookupCost(_ key: ByteString) -> Int { key.utf8.count < 32 ? 0 : key.utf8.count / 4 }

  /// Builds a map, and charges for hashing its keys.
  mutating func map(_ entries: [MapValue.Entry]) throws -> ExpressionValue {
    for entry in entries { try look(for: entry.key) }
    return try .bounded(MapValue(entries))
  }
}

extension ListValue {
  /// Returns all elements, and charges for converting them if the list is backed by input data.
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

/// A compiled subexpression.
typealias Code = @Sendable (inout Frame) throws -> ExpressionValue
