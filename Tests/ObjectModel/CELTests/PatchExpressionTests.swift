import KeelsonPrimitives
import Testing

@testable import KeelsonCEL

@Suite("Expressions that produce patches")
struct PatchExpressionTests {
  @Test("Object and JSONPatch have their own types, which exist only in patch expressions")
  func types() throws {
    let part = try Expression(
      "Object{spec: Object.spec{?a: optional.none()}}", allowsPatchTypes: true)
    #expect(part.type == .extended("Object"))
    let steps = try Expression("[JSONPatch{op: 'remove', path: '/a'}]", allowsPatchTypes: true)
    #expect(steps.type == .list(.extended("JSONPatch")))
    for text in ["Object{}", "[JSONPatch{}]", "jsonpatch.escapeKey('a')"] {
      #expect(throws: ExpressionIssues.self) { try Expression(text) }
    }
    for text in [
      "Other{}", "JSONPatch{opp: 'a'}", "Object{a: Object.b{}}", "Object.a{b: [Object{}]}",
    ] {
      #expect(throws: ExpressionIssues.self) { try Expression(text, allowsPatchTypes: true) }
    }
  }

  @Test("their values are maps, without the absent optional fields")
  func values() throws {
    let text = "Object{a: 1, ?b: optional.none(), ?c: optional.of(jsonpatch.escapeKey('~/'))}"
    var budget = CostBudget()
    let value = try Expression(text, allowsPatchTypes: true).evaluate(budget: &budget)
    guard case .map(let map) = value, case .string(let escaped)? = try map.value(named: "c") else {
      Issue.record("\(value)")
      return
    }
    #expect(map.count == 2 && escaped == "~0~1")
  }
}
