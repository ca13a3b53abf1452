internal import KeelsonDocuments
public import KeelsonPrimitives

/// A regular expression in RE2 syntax. Matching takes time linear in the length of the input.
public struct RegularExpression: Sendable {
  /// An instruction of the virtual machine (Russ Cox, "Regular Expression Matching: the Virtual Machine Approach").
  enum Step: Sendable {
    case take(ScalarSet)
    /// Continues at both targets. The first has priority.
    case split(Int, Int)
    case jump(Int)
    case check(Assertion)
    case match
  }

  private(set) var steps: [Step] = []
  /// The number of subpatterns that were compiled, counting each repetition.
  private var expansions = 0

  /// The number of instructions.
  package var size: Int { steps.count }

  /// Compiles a pattern. Counted repetitions are expanded, up to `ExpressionLimits.patternStates` instructions.
  public init(_ pattern: ByteString) throws(RegularExpressionError) {
    WorkBudget.charge(steps: 20 * pattern.utf8.count)
    try add(try PatternParser.parse(pattern))
    try append(.match)
  }

  /// Returns why a pattern is invalid in RE2. That is stricter than compiling, so that stored patterns keep working.
  public static func error(in text: ByteString) -> RegularExpressionError? {
    do throws(RegularExpressionError) {
      try checkRepetitions(try PatternParser.parse(text), countMax: 1000)
      return nil
    } catch {
      return error
    }
  }

  /// Limits the product of the counts of nested repetitions.
  private static func checkRepetitions(
    _ pattern: Pattern, countMax: Int, in outermost: ByteString? = nil
  ) throws(RegularExpressionError) {
    switch pattern {
    case .set, .assertion: break
    case .sequence(let patterns), .alternatives(let patterns):
      for pattern in patterns { try checkRepetitions(pattern, countMax: countMax, in: outermost) }
    case .repeated(let inner, let least, let most, _):
      let count = max(1, most ?? least)
      let bounds = most == least ? "\(least)" : "\(least),\(most.map { "\($0)" } ?? "")"
      if count > countMax {
        throw RegularExpressionError("invalid repeat count: `{\(outermost ?? bounds)}`")
      }
      try checkRepetitions(
        inner, countMax: countMax / count, in: outermost ?? (count > 1 ? bounds : nil))
    }
  }

  /// Returns whether any substring matches. Cost: O(input length × steps).
  public func matches(_ text: ByteString) -> Bool {
    guard WorkBudget.spend(steps: text.utf8.count + size / 8) else { return false }
    var matcher = Matcher(self, text)
    let match = try? matcher.search(from: 0, wantsEnd: false) {
      if !WorkBudget.spend(steps: $0) { throw EvaluationError.overBudget }
    }
    return match != nil
  }

  private mutating func append(_ step: Step) throws(RegularExpressionError) {
    guard steps.count < ExpressionLimits.patternStates else {
      throw RegularExpressionError("expression too large", isUnsupported: true)
    }
    steps.append(step)
  }

  private mutating func add(_ pattern: Pattern) throws(RegularExpressionError) {
    // Small patterns never fail, because constants are compiled on first use, under any budget.
    expansions += 1
    if !WorkBudget.spend(steps: 5), expansions > 1_000 {
      throw RegularExpressionError("expression too large", isUnsupported: true)
    }
    switch pattern {
    case .set(let set): try append(.take(set))
    case .assertion(let assertion): try append(.check(assertion))
    case .sequence(let patterns): for pattern in patterns { try add(pattern) }
    case .alternatives(let patterns):
      var ends: [Int] = []
      for pattern in patterns.dropLast() {
        let split = steps.count
        try append(.split(split + 1, 0))
        try add(pattern)
        ends.append(steps.count)
        try append(.jump(0))
        steps[split] = .split(split + 1, steps.count)
      }
      if let last = patterns.last { try add(last) }
      for end in ends { steps[end] = .jump(steps.count) }
    case .repeated(let pattern, let least, let most, let isLazy):
      try addRepeated(pattern, least, most, isLazy)
    }
  }

  private mutating func addRepeated(
    _ pattern: Pattern, _ least: Int, _ most: Int?, _ isLazy: Bool
  ) throws(RegularExpressionError) {
    func split(_ inner: Int, _ outer: Int) -> Step {
      isLazy ? .split(outer, inner) : .split(inner, outer)
    }
    for _ in 0..<least {
      let before = steps.count
      try add(pattern)
      // Repeating an empty pattern adds no instructions.
      if steps.count == before { return }
    }
    guard let most else {
      let start = steps.count
      try append(.jump(0))
      try add(pattern)
      try append(.jump(start))
      steps[start] = split(start + 1, steps.count)
      return
    }
    var splits: [Int] = []
    for _ in least..<most {
      splits.append(steps.count)
      try append(.jump(0))
      try add(pattern)
    }
    for index in splits { steps[index] = split(index + 1, steps.count) }
  }
}
