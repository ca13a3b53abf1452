import KeelsonPrimitives
import Testing

@testable import KeelsonCEL

/// Lists that hold the same list ten times, so that few values look like very many.
private func sharedLists(depth: Int) -> ByteString {
  (0..<depth).reversed().reduce("x\(depth)") { body, place in
    let elements = Array(repeating: "x\(place)", count: 10).joined(separator: ", ")
    return "cel.bind(x\(place + 1), [\(elements)], \(body))"
  }.replacing("x0", with: "1")
}

/// Expressions crafted to exhaust time, memory or the stack.
@Suite("Hostile expressions")
struct BudgetTests {
  @Test(
    "terminate within their cost limit",
    arguments: [
      "lists.range(1000).all(a, lists.range(1000).all(b, lists.range(1000).all(c, true)))",
      "lists.range(1000000000).size() > 0",
      "lists.range(60).map(x, 'aaaaaaaaaa').join().replace('', 'aaaaaaaaaaaaaaaaaaaa').replace('', 'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaa').replace('', 'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa') == ''",
      "lists.range(20000).map(x, 'ab').join().findAll('(a?){900}(a){900}').size() > 0",
      "'%s'.format([\(sharedLists(depth: 12))]) == ''",
      "\(sharedLists(depth: 12)) == \(sharedLists(depth: 12))",
      "1 / 0 > 0 || lists.range(1000000000).size() > 0 || true",
      "isIP(lists.range(99000).map(x, 'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa').join())",
      "lists.range(30000).distinct().size() > 0",
    ])
  func cost(source: ByteString) throws {
    let expression = try Expression(source, checking: .language)
    var budget = CostBudget(units: 100_000)
    let error = #expect(throws: EvaluationError.self) { try expression.evaluate(budget: &budget) }
    #expect(error?.isOverBudget == true, "\(error?.message ?? "")")
    #expect(budget.units == 0)
  }

  /// Each case repeats a cheap-looking step on a large value.
  @Test(
    "are charged for the work behind a short step",
    arguments: [
      "int(self.zeros) == 0", "double(self.zeros) == 0.0", "self.bytes.size() > 0",
      "self.list.slice(i % 2, 1 + i % 2).size() == 1 && sets.contains(self.list, [])",
      "!(self.zeros in {'a': 1})", "{self.zeros: i}.size() == 1", "url(self.url).getPort() == ''",
      "semver(self.version) == semver(self.version)",
      "!('a'.matches('(a{1000}){1000}' + string(i)) || true) || true",
    ])
  func hiddenWork(step: ByteString) throws {
    let data: TestData = [
      "zeros": .string(ByteString(repeating: "0", count: 200_000)),
      "bytes": .string(ByteString(repeating: "AAAA", count: 200_000)),
      "list": .list(Array(repeating: 1, count: 100_000)),
      "url": .string("https://a/?" + ByteString(repeating: "&", count: 200_000)),
      "version": .string("1.0.0-" + ByteString(repeating: "a.", count: 50_000) + "a"),
    ]
    let type = ExpressionType.object(
      ObjectType(fields: [
        .init(name: "zeros", type: .string), .init(name: "bytes", type: .bytes),
        .init(name: "list", type: .list(.int)), .init(name: "url", type: .string),
        .init(name: "version", type: .string),
      ]))
    let expression = try Expression(
      "lists.range(1000).all(i, \(step))", variables: [ExpressionVariable("self", type)],
      checking: .language)
    var budget = CostBudget(units: 100_000)
    let value = try ExpressionValue(data, as: type)
    let error = #expect(throws: EvaluationError.self) {
      try expression.evaluate([value], budget: &budget)
    }
    #expect(error?.isOverBudget == true, "\(error?.message ?? "")")
  }

  @Test("a search prepares no more of a separator than the text is long")
  func longSeparator() {
    #expect(SubstringSearch(ByteString(repeating: "a", count: 1_000), inTextOf: 2).count == 3)
    #expect(outcome("'aa'.split('aaaaa') == ['aa'] && 'aa'.replace('aaaaa', '') == 'aa'") == "true")
    #expect(outcome("'aa'.lastIndexOf('aaaaa') + ''.indexOf('aa')") == "-2")
  }

  @Test("one evaluation takes no more than its own share of an object's budget")
  func share() throws {
    let expression = try Expression("lists.range(2000).all(x, lists.range(2000).all(y, true))")
    var budget = CostBudget()
    #expect(throws: EvaluationError.self) { try expression.evaluate(budget: &budget) }
    #expect(budget.units == ExpressionLimits.objectCost - ExpressionLimits.callCost)
  }

  @Test(
    "are refused when they nest too deep",
    arguments: [
      ByteString(repeating: "(", count: 50_000), ByteString(repeating: "[", count: 50_000),
      ByteString(repeating: "a.", count: 30_000) + "a",
      "1" + ByteString(repeating: "+1", count: 30_000),
      ByteString(repeating: "a?b:", count: 20_000) + "c",
      ByteString(repeating: "{1:", count: 30_000),
      ByteString(repeating: " ", count: 100_001),
    ])
  func nesting(source: ByteString) { #expect(outcome(source).hasPrefix("refused: ")) }

  @Test("may be long where they do not nest")
  func long() {
    #expect(outcome(ByteString(repeating: "false || ", count: 9_000) + "true") == "true")
    #expect(outcome(ByteString(repeating: "!", count: 50_001) + "true") == "false")
    #expect(outcome("size([\(ByteString(repeating: "1, ", count: 20_000))])") == "20000")
  }

  @Test("a budget is shared by all that is evaluated with it")
  func shared() throws {
    let expression = try Expression("lists.range(100).all(x, x >= 0)")
    var budget = CostBudget(units: 1_000)
    #expect(try expression.evaluate(budget: &budget).described == "true")
    #expect((1..<600).contains(budget.units))
    #expect(throws: EvaluationError.self) { try expression.evaluate(budget: &budget) }
    #expect(budget.units == 0)
  }
}
